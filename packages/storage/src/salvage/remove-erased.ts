/**
 * Applies erasers (records that erase another record) across partitions. A salvaged block whose database row is lost
 * becomes a partition of its own, so an eraser and its victim may end up in different partitions.
 */
import { EraserSet, frameVersion, type TailRecord } from '@mendlog/core';
import type { BlockStore } from '../engine/block-store.ts';

const PAGE = { recordsMax: 4096, bytesMax: 4 * 1024 * 1024 };

/** Removes each record whose eraser is anywhere in the store, if the partition of either is unknown. */
export async function removeErased(store: BlockStore, unassigned: ReadonlySet<string>): Promise<void> {
  const [all, homeless] = [new EraserSet(), new EraserSet()];
  for (const records of pagesOf(store))
    for (const { partition, frame } of records) {
      all.add(frame);
      if (unassigned.has(partition)) homeless.add(frame);
    }
  if (all.isEmpty) return;
  for (const records of pagesOf(store))
    await Promise.all(
      records
        .filter(({ partition, frame }) => (unassigned.has(partition) ? all : homeless).erases(frame))
        .map(({ partition, frame }) =>
          store.run({ kind: 'remove', partition, versions: [frameVersion(frame)] }),
        ),
    );
}

function* pagesOf(store: BlockStore): Generator<readonly TailRecord[]> {
  for (let page = store.tail(PAGE); ; page = store.tail({ ...PAGE, after: page.cursor })) {
    yield page.records;
    if (page.atEnd) return;
  }
}
