/** Builds the read repair messages for one partition. */
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import { cutRepairs } from './repair-batches.ts';

export function recordRepairs(
  partition: string,
  lacking: ReadonlyMap<string, readonly Uint8Array[]>,
): { readonly node: string; readonly groups: readonly PackedGroup[] }[] {
  return [...lacking].flatMap(([node, frames]) =>
    cutRepairs(frames, ({ length }) => length).map((part) => ({
      node,
      groups: [packItems(partition, part)],
    })),
  );
}
