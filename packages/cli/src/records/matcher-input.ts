/** Packs records for the matcher, so that this process reads them as a query on a node would. */
import { encodeFrame, type PackedGroup, packItems, parseRecordId, VERSION_LOWEST } from '@mendlog/core';

interface MatchedRecord {
  readonly value: Uint8Array;
  readonly timeMs: number;
  /** Omitted for a record that is not stored. */
  readonly version?: string;
}

export function matcherInput(records: readonly MatchedRecord[], partition = ''): PackedGroup {
  const frames = records.map(({ value, timeMs, version }) => {
    const id = version === undefined ? { counter: 1 } : parseRecordId(version);
    return encodeFrame({ version: { ...VERSION_LOWEST, ...id }, timeMs, value });
  });
  return packItems(partition, frames);
}
