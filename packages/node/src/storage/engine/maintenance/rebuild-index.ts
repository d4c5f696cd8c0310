/** Rebuilds the digests and key indexes from the blocks, before the journal is replayed. A crash starts it over. */

import { packItems, type TimeWindow } from '@mendlog/core';
import { type Block, type Located, liveRecords, versionOf } from '../blocks/block.js';
import type { HashedFrames } from '../encoding/frames.js';
import { higherKey } from '../index/append-index.js';
import { segmentOf } from '../index/digest-tree.js';
import type { Partition } from '../index/partition.js';
import { hashesOf, sumOfHashes } from '../index/records.js';
import type { StoreState } from '../index/store-state.js';
import { INDEX_TABLES, TABLES, type TableSchema } from '../tables/schema.js';
import { indexRun, linkBlock } from '../writes/add-records.js';
import { FrameRuns } from '../writes/frame-runs.js';

/** The write time of a corrupt record is unknown, so every time range has to include it. */
const ANY_TIME: TimeWindow = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER };

export function rebuildIndex(state: StoreState, corrupt: readonly TableSchema[]): void {
  state.row.isRebuilding = true;
  // Put keys are kept if they can be, since those of corrupt records are nowhere else.
  const cleared = INDEX_TABLES.filter((table) => table !== TABLES.puts || corrupt.includes(table));
  state.saveSync(cleared.flatMap(({ copies }) => copies));
  for (const partition of state.partitionsById.values()) {
    const { root, trimmedKeys } = partition.row;
    root.fill(0);
    trimmedKeys.count = 0;
    // @mutation rebuild-denies-trimmed-keys
    trimmedKeys.forgottenTo = higherKey(trimmedKeys.forgottenTo, trimmedKeys.highest);
    for (const [, block] of partition.blocks.entries(0)) {
      indexBlock(partition, block);
      if (state.tables.changedRows >= state.settings.checkpointRows) state.saveSync();
    }
    state.changed(partition);
  }
  state.row.isRebuilding = false;
  state.saveSync();
}

function indexBlock(partition: Partition, block: Readonly<Block>): void {
  const contents = partition.storage.contents(partition, block, 'scan');
  const indexFrames = (frames: HashedFrames, arePlaceholders: boolean): void => {
    const runs = new FrameRuns(frames, 0, arePlaceholders);
    for (let from = 0; from < frames.ends.length; ) {
      const run = runs.at(from, frames.ends.length);
      linkBlock(indexRun(partition, run), block.id);
      from = run.to;
    }
  };
  const intact: Uint8Array[] = [];
  for (const record of liveRecords(block)) {
    const [frame, tags] = [contents.frame(record.place), record.run.placeholder];
    if (frame === undefined) indexCorrupt(partition, record);
    else if (tags !== undefined) indexFrames({ ...packItems('', [frame]), tags }, true);
    else intact.push(frame);
  }
  const { bytes, ends } = packItems('', intact);
  indexFrames({ bytes, ends, tags: partition.hash({ bytes, ends }) }, false);
}

function indexCorrupt(partition: Partition, record: Located): void {
  const hashes = hashesOf(partition, [record]);
  const row = partition.digests.add(segmentOf(record.counter), sumOfHashes(hashes), ANY_TIME);
  row.isPartial ||= hashes.isPartial;
  row.hasHadTombstones ||= record.run.kind === 'tombstone';
  linkBlock(row, record.block.id);
  partition.corrupt.add(versionOf(record));
}
