/** Rebuilds the digests and key indexes from the blocks, before the journal is replayed. A crash starts it over. */

import { compareVersions, packItems, type TimeWindow, type Version } from '@mendlog/core';
import { type Block, type Located, liveRecords, versionOf } from '../blocks/block.ts';
import type { HashedFrames } from '../blocks/frames.ts';
import { higherKey } from '../indexes/append-index.ts';
import type { KeyBucket } from '../indexes/append-key-runs.ts';
import { segmentOf } from '../indexes/digest-tree.ts';
import { findRecord, hashesOf, sumOfHashes } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import { TABLES, type TableSchema } from '../tables/schema.ts';
import { FrameRuns, indexRun, linkBlock } from '../writes/record-runs.ts';
import { markRemoved } from '../writes/remove-records.ts';

/** The time range for a corrupt record whose write time is unknown, so that every read by time includes it. */
const ANY_TIME: TimeWindow = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER };

/**
 * Rebuilds the digest tables and the tables in `corrupt`. An intact key table is kept, since the keys of corrupt and
 * trimmed records are stored nowhere else.
 */
export function rebuildIndex(state: StoreState, corrupt: readonly TableSchema[]): void {
  const names = [TABLES.segments, TABLES.spans, ...corrupt].flatMap(({ copies }) => copies);
  state.row.rebuilding = [...new Set([...state.row.rebuilding, ...names])];
  state.saveSync(state.row.rebuilding);
  const keepsAppends = !state.row.rebuilding.includes(TABLES.appends.copies[0]);
  const saveIfFull = (): void => {
    if (state.tables.changedRows >= state.settings.checkpointRows) state.saveSync();
  };
  // Packed partitions have keys too.
  for (const name of state.partitions.keys()) state.change(name);
  for (const partition of state.partitionsById.values()) {
    const { root, trimmedKeys } = partition.row;
    const superseded: Version[] = [];
    root.fill(0);
    for (const [, block] of partition.blocks.entries(0)) {
      indexBlock(partition, block, { keepsAppends, superseded });
      saveIfFull();
    }
    if (keepsAppends)
      for (const [name, bucket] of partition.appends.rows.entries('')) {
        linkBucket(partition, name, bucket);
        saveIfFull();
      }
    else {
      trimmedKeys.count = 0;
      // @mutation rebuild-denies-trimmed-keys
      trimmedKeys.forgottenTo = higherKey(trimmedKeys.forgottenTo, trimmedKeys.highest);
    }
    for (const version of superseded) {
      const record = findRecord(partition, version);
      if (record !== undefined) markRemoved(partition, [record]);
    }
    state.changed(partition);
  }
  state.row.rebuilding = [];
  state.saveSync();
}

function linkBucket({ digests }: Partition, name: string, { runs }: Readonly<KeyBucket>): void {
  for (const { counter, keys } of runs)
    for (const [segment, { buckets }] of digests.within({ from: counter, to: counter + keys - 1 }))
      if (buckets.at(-1) !== name) digests.segments.edit(segment).buckets.push(name);
}

/**
 * Adds a block's live records to the indexes. A put key can have two live records, if a write overlooked the key's
 * corrupt row. The lower version is then added to `superseded`.
 */
function indexBlock(
  partition: Partition,
  block: Readonly<Block>,
  { keepsAppends, superseded }: { keepsAppends: boolean; superseded: Version[] },
): void {
  const contents = partition.storage.contents(partition, block, 'scan');
  const indexFrames = (frames: HashedFrames, arePlaceholders: boolean): void => {
    const runs = new FrameRuns(frames, [...frames.ends.keys()], arePlaceholders);
    for (let from = 0; from < frames.ends.length;) {
      const run = runs.at(from, frames.ends.length);
      const { putName } = run;
      const holder = putName === undefined ? undefined : partition.puts.get(putName);
      const order = holder === undefined ? 0 : compareVersions(holder, run.run);
      if (holder !== undefined && order !== 0) superseded.push(versionOf(order > 0 ? run.run : holder));
      const keys = {
        putName: order > 0 ? undefined : putName,
        appends: keepsAppends ? undefined : run.appends,
      };
      linkBlock(indexRun(partition, { ...run, ...keys }), block.id);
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
  const row = partition.digests.add(
    segmentOf(record.counter),
    sumOfHashes(hashes),
    record.block.written ?? ANY_TIME,
  );
  row.isPartial ||= hashes.isPartial;
  row.hasHadTombstones ||= record.run.kind === 'tombstone';
  linkBlock(row, record.block.id);
  partition.corrupt.add(record);
}
