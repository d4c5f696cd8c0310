/** The reference implementation of Store.scanKeys(). It puts every tombstone in a run, and ends a page only when it is full. */

import {
  compareBytes,
  endsRun,
  frameKey,
  isInKeyRange,
  joinDigests,
  type KeyScan,
  type KeyScanPage,
  LIMITS,
  type RecordKey,
  type TombstoneRun,
} from '@mendlog/core';

interface ScannedRecord {
  readonly frame: Uint8Array;
  readonly tag: Uint8Array;
  readonly isTombstone: boolean;
}

export function scanKeyedRecords(records: readonly ScannedRecord[], scan: KeyScan): KeyScanPage {
  const spanOf = (key: RecordKey): number =>
    scan.spans?.findIndex(
      ({ first, last }) => compareBytes(key, last) <= 0 && compareBytes(first, key) <= 0,
    ) ?? 0;
  const rows = records
    .flatMap(({ frame, tag, isTombstone }) => {
      const key = frameKey(frame)?.key;
      return key !== undefined && isInKeyRange(key, scan) ? { key, tag, isTombstone, span: spanOf(key) } : [];
    })
    .filter(({ span }) => span >= 0)
    .sort((a, b) => compareBytes(a.key, b.key));
  const keys: RecordKey[] = [];
  const runs: TombstoneRun[] = [];
  for (const [i, { key, tag, isTombstone, span }] of rows.entries()) {
    const before = rows[i - 1];
    const continues = before?.isTombstone && before.span === span && !endsRun(before.tag, scan.runBits);
    const run = isTombstone && continues ? runs.pop() : undefined;
    if (!isTombstone) keys.push(key);
    else runs.push({ first: run?.first ?? key, last: key, digest: run ? joinDigests(run.digest, tag) : tag });
    if (keys.length >= scan.limit || runs.length >= LIMITS.rangesMax) return { keys, runs, last: key };
  }
  return { keys, runs };
}
