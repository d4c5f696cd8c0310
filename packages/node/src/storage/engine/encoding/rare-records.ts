/** Takes the rare records out of a block, and puts them back. */

import type { RareRecords } from './block-encoding.js';
import { type Frames, joinFrames } from './frames.js';

export function separate(frames: Frames, isRare: Uint8Array): [common: Frames, rare: RareRecords] {
  const places: number[] = [];
  for (let place = isRare.indexOf(1); place >= 0; place = isRare.indexOf(1, place + 1)) places.push(place);
  const between = [...places, frames.ends.length].map((to, i) => ({
    frames,
    from: (places[i - 1] ?? -1) + 1,
    to,
  }));
  return [
    joinFrames(between),
    { ...joinFrames(places.map((from) => ({ frames, from, to: from + 1 }))), places },
  ];
}

export function interleave(common: Frames, rare: RareRecords): Frames {
  let from = 0;
  const slices = rare.places.flatMap((place, i) => {
    const before = { frames: common, from, to: place - i };
    from = before.to;
    return [before, { frames: rare, from: i, to: i + 1 }];
  });
  return joinFrames([...slices, { frames: common, from, to: common.ends.length }]);
}
