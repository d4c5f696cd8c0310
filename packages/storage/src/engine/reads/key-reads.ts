/** Reads by key. */

import { type KeyState, PUT_NAMESPACE, type RecordKey, TAG_BYTES } from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { versionOf } from '../blocks/block.ts';
import { findRecord, frameOf, hashesOf, isMarkedCorrupt } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';

export interface KeyRead {
  readonly state: KeyState;
  /** The frame of the key's record, as a view that must not be changed. */
  readonly frame?: Uint8Array | undefined;
}

export const ABSENT_KEY: KeyRead = { state: 'absent' };
const UNKNOWN: KeyRead = { state: 'unknown' };
const TRIMMED_TAG = new Uint8Array(TAG_BYTES);

export function readKey(partition: Partition, key: RecordKey, wantsFrame: boolean): KeyRead {
  const name = textOfKey(key, 1, key.length);
  return key[0] === PUT_NAMESPACE ? readPut(partition, name, wantsFrame) : readAppend(partition, name);
}

function readPut(partition: Partition, name: string, wantsFrame: boolean): KeyRead {
  const put = partition.puts.get(name);
  if (put === undefined || put.counter <= partition.row.trimmedTo) return ABSENT_KEY;
  const state = { attempt: 0, version: versionOf(put), tag: put.tag };
  // Answer from the index if the record is not known to be corrupt. A size of 0 marks a placeholder for a lost record.
  const isIntact = put.bytes > 0 && !isMarkedCorrupt(partition, put);
  if (isIntact && !wantsFrame) return { state };
  const record = findRecord(partition, put);
  if (record === undefined) return UNKNOWN;
  const frame =
    (isIntact ? partition.storage.reader.uncached(partition, record, put) : undefined) ??
    frameOf(partition, record, 'point');
  return frame === undefined ? UNKNOWN : { state, frame };
}

function readAppend(partition: Partition, name: string): KeyRead {
  const claim = partition.appends.claim(name);
  if (claim === undefined) return ABSENT_KEY;
  const { attempt, version } = claim;
  if (version.counter <= partition.row.trimmedTo) return { state: { attempt, version, tag: TRIMMED_TAG } };
  const record = findRecord(partition, version);
  const frame = record && frameOf(partition, record, 'point');
  if (record === undefined || frame === undefined) return UNKNOWN;
  return { state: { attempt, version, tag: hashesOf(partition, [record]).tags }, frame };
}

export function recordKeyOf(namespace: number, name: string): RecordKey {
  const key = new Uint8Array(1 + name.length);
  key[0] = namespace;
  for (let i = 0; i < name.length; i++) key[i + 1] = name.charCodeAt(i);
  return key;
}
