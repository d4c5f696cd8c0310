/**
 * Erases records that have no append key. The eraser (the record that erases another) then has its victim's version as
 * its key. A record with an append key needs none of this: its eraser takes over the key, as a later attempt would.
 */
import { APPEND_KEY_BYTES, ERASER_ATTEMPT, itemAt, keylessVictimOf, versionKey } from '@mendlog/core';
import { textOfKey } from '../../bytes/key-text.ts';
import type { Run } from '../blocks/block.ts';
import type { Partition } from '../index/partition.ts';
import { findRecord } from '../index/records.ts';
import type { FrameRun } from './frame-runs.ts';
import { markRemoved } from './remove-records.ts';

/**
 * The boundary between append keys that encode a version, which sort before it, and generated keys, which sort after
 * it.
 */
const VERSION_KEYS_END = '\x01';

/** Whether the partition holds the eraser of any record in a run without keys. */
export function hasErasedRecord({ appends }: Partition, { counter, origin, records }: Run): boolean {
  const [lowest = VERSION_KEYS_END] = appends.rows.keys('', 1);
  if (lowest >= VERSION_KEYS_END) return false;
  for (let i = 0; i < records; i++) {
    const key = textOfKey(versionKey({ counter: counter + i, origin }), 0, APPEND_KEY_BYTES);
    if (appends.claim(key)?.attempt === ERASER_ATTEMPT) return true;
  }
  return false;
}

/**
 * Removes the keyless record that an eraser names, if it is stored. Call after storing an eraser, or an eraser's
 * placeholder.
 */
export function removeKeylessVictim(partition: Partition, { frames, from }: FrameRun): void {
  const version = keylessVictimOf(itemAt(frames, from));
  const victim = version && findRecord(partition, version);
  // @mutation keyless-victim-kept
  if (victim?.run.kind === 'plain') markRemoved(partition, [victim]);
}
