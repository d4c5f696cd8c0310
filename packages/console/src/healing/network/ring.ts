/** The geometry of the diagram: nodes on a ring around the origin, and an arrow for each direction of a link. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * The most nodes that are drawn in detail. With more, nodes are dots with their names outside, and links have no
 * labels.
 */
const DETAILED_NODES_MAX = 5;
const WIDTH = 420;

export function ringOf(count: number) {
  const isDetailed = count <= DETAILED_NODES_MAX;
  const radius = isDetailed ? 47 : Math.min(12, 330 / count);
  const [across, down] = count === 1 ? [0, 0] : isDetailed ? [160, count > 3 ? 150 : 125] : [130, 130];
  const places = Array.from({ length: count }, (_, i) => {
    const degrees = (360 * i) / count - (count === 2 ? 180 : 90);
    const angle = (degrees * Math.PI) / 180;
    return { x: across * Math.cos(angle), y: down * Math.sin(angle), degrees };
  });
  const margin = isDetailed ? radius + 4 : 80;
  const heights = places.map(({ y }) => y);
  const [top, bottom] = [Math.min(0, ...heights) - margin, Math.max(0, ...heights) + margin];
  return { isDetailed, radius, places, viewBox: `${-WIDTH / 2} ${top} ${WIDTH} ${bottom - top}` };
}

/** An arrow between two nodes. It keeps to the right, which leaves space for the opposite direction. */
export function arrowOf(from: Point, to: Point, radius: number) {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const at = (along: number, aside = 0) => {
    const right = aside + radius / 7;
    return `${from.x + dx * along - dy * right} ${from.y + dy * along + dx * right}`;
  };
  const tip = length - radius - 3;
  return {
    line: `M${at(radius + 3)}L${at(tip - 6)}`,
    head: `M${at(tip)}L${at(tip - 9, 4.5)}L${at(tip - 9, -4.5)}Z`,
  };
}
