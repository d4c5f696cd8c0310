import { partOfRun } from '../blocks/block.ts';
import { sliceBytes, tagAt } from '../encoding/frames.ts';
import { sumOfTags } from '../index/digest-sum.ts';
import { type SegmentRow, segmentOf } from '../index/digest-tree.ts';
import type { Partition } from '../index/partition.ts';
import type { FrameRun } from './frame-runs.ts';

export function storeRun(partition: Partition, added: FrameRun): void {
  const { frames, run, to } = added;
  const row = indexRun(partition, added);
  for (let { from } = added; from < to;) {
    const rest = partOfRun(run, from - added.from, to - from);
    const appended = partition.storage.memtable.append(partition, rest, { frames, from, to });
    linkBlock(row, appended.block);
    from = appended.added.to;
  }
  partition.row.lastPosition = run.position + run.records - 1;
}

/**
 * Adds a run of records to the digest tree and the key indexes. Returns the row of its digest segment, which the caller
 * must link to the run's block.
 */
export function indexRun(partition: Partition, added: FrameRun): SegmentRow {
  const { frames, from, run, timeMs, putName, appends } = added;
  const { counter, origin } = run;
  const bytes = run.placeholder ? 0 : sliceBytes(added);
  const row = partition.digests.add(segmentOf(counter), sumOfTags(frames.tags, added, bytes), {
    fromMs: timeMs,
    toMs: timeMs,
  });
  row.hasHadTombstones ||= run.kind === 'tombstone';
  if (appends !== undefined)
    for (const name of partition.appends.add(appends.bucket, appends.keys))
      if (row.buckets.lastIndexOf(name) < 0) row.buckets.push(name);
  if (putName !== undefined)
    partition.puts.set(putName, {
      counter,
      origin,
      tag: tagAt(frames.tags, from),
      bytes,
    });
  return row;
}

export function linkBlock({ blocks }: SegmentRow, id: number): void {
  const last = blocks.at(-1) ?? 0;
  if (id > last) blocks.push(id);
  else if (id < last && !blocks.includes(id))
    blocks.splice(
      blocks.findIndex((other) => other > id),
      0,
      id,
    );
}
