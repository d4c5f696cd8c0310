/**
 * Builds placeholders, which stand in for corrupt records, from the indexes alone. A placeholder's value holds bounds
 * on the lost record's event time, if those are known.
 */

import { decodeFrame, encodeFrame, formatVersion, type Placeholder, type Version } from '@mendlog/core';
import { hasPutKey, type Located } from '../blocks/block.ts';
import { packEventTimes } from '../blocks/event-times.ts';
import { tagAt } from '../blocks/frames.ts';
import { segmentOf } from '../indexes/digest-tree.ts';
import { findRecord, hashesOf, putKeysOf } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';

const NO_VALUE = new Uint8Array(0);

/** Returns bounds on a corrupt record's event time in packEventTimes() format, if any are stored. */
export function eventTimesOfLost(
  partition: Partition,
  { block, run, place }: Located,
): Uint8Array | undefined {
  const { storage } = partition;
  if (run.placeholder) {
    const frame = storage.contents(partition, block, 'scan').frame(place);
    return frame && decodeFrame(frame).value;
  }
  const { summary, eventTimes } = storage.reader.formatOf(block) ?? {};
  return summary === undefined ? eventTimes : packEventTimes(summary);
}

export function placeholdersOf(partition: Partition, versions: readonly Version[]): Placeholder[] {
  const records = versions.flatMap((version) => findRecord(partition, version) ?? []);
  const putKeys = putKeysOf(
    partition,
    records.filter(({ run }) => hasPutKey(run)),
  );
  const { tags } = hashesOf(partition, records);
  return records.map((record, i) => {
    // The record's write time is lost. Using the earliest one in its digest segment keeps the time ranges narrow.
    const { fromMs: timeMs, buckets } = partition.digests.segments.expect(segmentOf(record.counter));
    const [put, append] = [putKeys.get(formatVersion(record)), partition.appends.keyOf(buckets, record)];
    const frame = encodeFrame({
      version: record,
      timeMs,
      value: (record.run.kind === 'tombstone' ? undefined : eventTimesOfLost(partition, record)) ?? NO_VALUE,
      ...(append && { append: { id: Buffer.from(append.key, 'latin1'), attempt: append.attempt } }),
      ...(put !== undefined && { key: Buffer.from(put, 'latin1').toString() }),
      ...(put !== undefined && record.run.kind === 'tombstone' && { tombstone: true }),
    });
    return { frame, tag: tagAt(tags, i) };
  });
}
