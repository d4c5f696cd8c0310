/** Decides which entries are compressed. The others stay in the log as they are. */

import { type DigestKernel, KEY_BYTES, TAG_BYTES } from '@mendlog/core';
import { distinctBytes } from '../bytes/distinct-bytes.js';
import { ENTRY_RECORDS_MAX, type LogEntry } from '../log/log-entry.js';
import type { TagKeyOf } from './packed-entries.js';

const FRAME_BYTES_MAX = 0xffff;
/** A sample of 256 random bytes contains about 162 distinct byte values. A sample of text contains fewer than 100. */
const SAMPLE_BYTES = 256;
const DISTINCT_MAX = 128;

/** False for large records, for data that will not compress, and for put keys, which are read at random. */
export function isWorthPacking(entry: LogEntry): boolean {
  const { records } = entry;
  if (entry.frameBytes(0, records) > FRAME_BYTES_MAX || entry.ordinal(records - 1) >= ENTRY_RECORDS_MAX)
    return false;
  if (distinctBytes(entry.frames(0, records).subarray(-SAMPLE_BYTES)) > DISTINCT_MAX) return false;
  for (let place = 0; place < records; place++)
    if (entry.hasKey(place) && entry.appendKeyAt(place) === 0) return false;
  return true;
}

/** A pack does not keep the record hashes, so a corrupt frame must not enter it. */
export function hasIntactFrames(entry: LogEntry, kernel: DigestKernel, tagKeyOf: TagKeyOf): boolean {
  const groups = [...entry.groups()];
  const keys = new Uint8Array(groups.length * KEY_BYTES);
  for (const [i, { partitionId }] of groups.entries()) keys.set(tagKeyOf(partitionId) ?? [], i * KEY_BYTES);
  const { bytes, ends } = entry.allFrames();
  const tags = new Uint8Array(entry.records * TAG_BYTES);
  kernel.groupTags(
    keys,
    Uint32Array.from(groups, ({ to }) => to),
    bytes,
    ends,
    tags,
  );
  const view = new DataView(tags.buffer);
  for (let place = 0; place < entry.records; place++)
    if (!entry.hasTag(place, view, place * TAG_BYTES)) return false;
  return true;
}
