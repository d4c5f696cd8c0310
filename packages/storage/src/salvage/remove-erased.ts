/**
 * Applies erasers (records that erase another record) across partitions. A salvaged block whose database row is lost
 * becomes a partition of its own, so an eraser and its victim may end up in different partitions.
 */
import {
  decodeFrame,
  eraserOf,
  frameHasKey,
  frameIsEraser,
  frameVersion,
  type TailRecord,
  victimOf,
} from '@mendlog/core';
import type { BlockStore } from '../engine/block-store.js';

const PAGE = { recordsMax: 4096, bytesMax: 4 * 1024 * 1024 };

/** Removes each record whose eraser is anywhere in the store, if the partition of either is unknown. */
export async function removeErased(store: BlockStore, unassigned: ReadonlySet<string>): Promise<void> {
  const [all, homeless] = [new Set<string>(), new Set<string>()];
  for (const records of pagesOf(store))
    for (const { partition, frame } of records.filter((record) => frameIsEraser(record.frame))) {
      const eraser = decodeFrame(frame);
      for (const names of unassigned.has(partition) ? [all, homeless] : [all])
        names.add(victimOf(eraser).appendKey).add(Buffer.from(eraser.value).toString());
    }
  if (all.size === 0) return;
  for (const records of pagesOf(store))
    await Promise.all(
      records
        .filter(({ partition, frame }) => (unassigned.has(partition) ? all : homeless).has(nameOf(frame)))
        .map(({ partition, frame }) =>
          store.run({ kind: 'remove', partition, versions: [frameVersion(frame)] }),
        ),
    );
}

/**
 * Returns the string that matches a record to its eraser: its append key, or else its version and write time, since a
 * version alone can recur in other partitions.
 */
function nameOf(frame: Uint8Array): string {
  const eraser = eraserOf(frame);
  if (eraser === undefined) return '';
  return frameHasKey(frame) ? victimOf(eraser).appendKey : Buffer.from(eraser.value).toString();
}

function* pagesOf(store: BlockStore): Generator<readonly TailRecord[]> {
  for (let page = store.tail(PAGE); ; page = store.tail({ ...PAGE, after: page.cursor })) {
    yield page.records;
    if (page.atEnd) return;
  }
}
