/** Draws the nodes and their links. The card around it says the same in words. */
import { latency } from '../../format-numbers-and-times.ts';
import type { Loss } from '../../losses.ts';
import { conditionOf, type Link, type NodeHealth } from './links.ts';
import { arrowOf, type Point, ringOf } from './ring.ts';

const NAME_MAX = 10;
/** Shortens a long node ID in the middle. It keeps the end, where the IDs of a cluster usually differ. */
const shortened = (id: string) => (id.length > NAME_MAX ? `${id.slice(0, 3)}…${id.slice(-5)}` : id);

interface DiagramProps {
  readonly nodes: readonly NodeHealth[];
  readonly losses: readonly Loss[];
  readonly links: readonly Link[];
  /** The node whose idle links are drawn even in a large cluster. */
  readonly chosen: string;
}

export function Diagram({ nodes, losses, links, chosen }: DiagramProps) {
  const { isDetailed, radius, places, viewBox } = ringOf(nodes.length);
  const placeOf = new Map(nodes.map(({ id }, i) => [id, places[i]]));
  const drawn = links.toReversed().flatMap((link) => {
    const [start, end] = [placeOf.get(link.from), placeOf.get(link.to)];
    const isShown = isDetailed || link.notes.length > 0 || link.from === chosen;
    return start && end && isShown ? [{ ...link, start, end, ...arrowOf(start, end, radius) }] : [];
  });
  const label = nodes.map((node) => `${node.id}: ${conditionOf(node, losses).text}`).join(', ');
  return (
    <svg class="diagram" viewBox={viewBox} role="img" aria-label={label}>
      {drawn.map(({ from, to, kind, line, head }) => (
        <g key={`${from} ${to}`} class={`link ${kind}`}>
          <path class="shaft" d={line} />
          <path d={head} />
        </g>
      ))}
      {drawn
        .filter(({ from, to }) => isDetailed && from < to)
        .map(({ from, to, start, end }) => {
          // The diagonals of a square cross in the middle.
          const share = Math.hypot(start.x + end.x, start.y + end.y) < 1 && nodes.length > 2 ? 0.35 : 0.5;
          const at = { x: start.x + share * (end.x - start.x), y: start.y + share * (end.y - start.y) };
          const both = links.filter((link) => [link.from, link.to].every((id) => id === from || id === to));
          return <LinkLabel key={`${from} ${to}`} at={at} both={both} hasNote={nodes.length <= 3} />;
        })}
      {nodes.map((node, i) => {
        const { x = 0, y = 0, degrees = 0 } = places[i] ?? {};
        const { tone, text } = conditionOf(node, losses);
        const isLeft = degrees > 90;
        return (
          <g key={node.id} class={`node ${tone}`} transform={`translate(${x} ${y})`}>
            <title>{`${node.id}: ${text}`}</title>
            <circle r={radius} />
            {isDetailed ? (
              <g text-anchor="middle">
                <text class="name" y="-4">
                  {shortened(node.id)}
                </text>
                <text y="13">{text}</text>
              </g>
            ) : (
              <text
                transform={`rotate(${isLeft ? degrees - 180 : degrees})`}
                text-anchor={isLeft ? 'end' : 'start'}
                x={(radius + 4) * (isLeft ? -1 : 1)}
                y="4"
              >
                {shortened(node.id)}
              </text>
            )}
          </g>
        );
      })}
    </svg>
  );
}

/**
 * Labels the link between two nodes with the latency of its slower direction and, with `hasNote`, its most urgent note.
 */
function LinkLabel({ at, both, hasNote }: { at: Point; both: readonly Link[]; hasNote: boolean }) {
  const times = both.flatMap(({ latencyMs }) => latencyMs ?? []);
  const lines = [
    ...both.flatMap(({ notes }) => notes).slice(0, hasNote ? 1 : 0),
    ...(times.length > 0 ? [latency(Math.max(...times))] : []),
  ];
  if (lines.length === 0) return null;
  const [width, height] = [6.2 * Math.max(...lines.map(({ length }) => length)) + 14, 14 * lines.length + 6];
  return (
    <g class={`link ${both[0]?.kind}`} transform={`translate(${at.x} ${at.y - height / 2})`}>
      <rect x={-width / 2} width={width} height={height} rx="10" />
      {lines.map((line, i) => (
        <text key={line} y={14 * (i + 1)} text-anchor="middle">
          {line}
        </text>
      ))}
    </g>
  );
}
