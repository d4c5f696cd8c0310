/** Builds placeholders for corrupt records. */

import type { Placeholder } from '@mendlog/core';
import {
  decodeFrame,
  encodeFrame,
  formatVersion,
  type LogRecord,
  VERSION_HIGHEST,
  type Version,
} from '@mendlog/core';
import { isAppendKey } from '../bytes/key-text.js';
import type { VersionIndex } from '../index/version-index.js';
import type { PartitionState } from '../partition-state.js';
import type { RecordReader } from '../reads/record-reader.js';

/** Built from the index alone: nothing of a corrupt frame is used. */
export function placeholdersOf(
  { index, reader }: { index: VersionIndex; reader: RecordReader },
  state: PartitionState,
  versions: readonly Version[],
): Placeholder[] {
  const records = versions.flatMap((version) => reader.find(state, version) ?? []);
  const keys = index.keysOf(
    state.id,
    records.filter(({ hasKey }) => hasKey).map(({ version }) => version),
  );
  // Their timestamps are lost. Using the next intact record's keeps the index's time ranges narrow.
  const [next] = reader.page(
    state,
    { from: versions[0] ?? VERSION_HIGHEST, to: VERSION_HIGHEST, limit: 1 },
    1,
  ).frames;
  const timeMs = next === undefined ? Date.now() : decodeFrame(next).timeMs;
  return records.map(({ version, tag, isTombstone }) => {
    const holder = keys.get(formatVersion(version));
    const keyed = holder && keyFields(holder.key, holder.claim.attempt, isTombstone);
    return { frame: encodeFrame({ version, timeMs, value: new Uint8Array(0), ...keyed }), tag };
  });
}

function keyFields(
  key: string,
  attempt: number,
  isTombstone: boolean,
): Pick<LogRecord, 'key' | 'tombstone' | 'append'> {
  const bytes = Buffer.from(key.slice(1), 'latin1');
  if (isAppendKey(key)) return { append: { id: bytes, attempt } };
  return { key: bytes.toString(), ...(isTombstone && { tombstone: true }) };
}
