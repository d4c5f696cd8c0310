/** Reads what is needed to tell whether two records are copies of each other, and holds none of their values. */

import { hash } from 'node:crypto';
import { chunksOf, decodeFrame, formatVersion, MendlogError, parseRecordId, putKey } from '@mendlog/core';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';

export interface Summary {
  readonly version: string;
  readonly counter: number;
  readonly timeMs: number;
  readonly valueHash: string;
  readonly appendKey: string | undefined;
}

export interface Reading extends Uses<'survey' | 'records'> {
  readonly caller: RequestCaller;
}

const READ_RECORDS = 32;

/** Leaves out the records that are gone or have no value. Rejects like a quorum read. */
export async function readSummaries(
  { records, caller }: Reading,
  partition: string,
  versions: readonly string[],
): Promise<Summary[]> {
  const summaries: Summary[] = [];
  for (const some of chunksOf(versions, READ_RECORDS))
    for (const { frames } of await records.read(partition, some.map(parseRecordId), 'QUORUM', caller))
      summaries.push(...frames.flatMap((frame) => summaryOf(frame) ?? []));
  return summaries;
}

/** Resolves to undefined if the key has no value. Rejects like a quorum read. */
export async function getSummary(
  { records, caller }: Reading,
  partition: string,
  key: string,
): Promise<Summary | undefined> {
  const [outcome] = await records.readKeys([{ partition, key: putKey(key) }], 'QUORUM', caller);
  if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  return outcome?.frame && summaryOf(outcome.frame);
}

/**
 * Whether a partition has one of the records under the same version, as after an import. The index of write times rules
 * out most partitions without a read.
 */
export async function holdsAnyOf(
  reading: Reading,
  partition: string,
  originals: readonly Summary[],
): Promise<boolean> {
  if (originals.length === 0) return false;
  const times = originals.map(({ timeMs }) => timeMs);
  const window = { time: { fromMs: Math.min(...times), toMs: Math.max(...times) }, from: 0 };
  const { ranges, next } = await reading.survey.timeRanges(partition, window, 'QUORUM', reading.caller);
  const isPossible = ({ counter }: Summary): boolean =>
    (next !== undefined && counter >= next) ||
    ranges.some(({ from, to }) => from <= counter && counter <= to);
  const possible = Map.groupBy(originals.filter(isPossible), ({ version }) => version);
  const held = await readSummaries(reading, partition, [...possible.keys()]);
  return held.some((one) => possible.get(one.version)?.some((original) => isSameRecord(original, one)));
}

function summaryOf(frame: Uint8Array): Summary | undefined {
  const { version, timeMs, value, append } = decodeFrame(frame);
  if (value.length === 0) return undefined;
  const [valueHash, appendKey] = [hash('sha256', value), append?.id.toHex()];
  return { version: formatVersion(version), counter: version.counter, timeMs, valueHash, appendKey };
}

/** An import need not have the append key. */
function isSameRecord(a: Summary, b: Summary): boolean {
  const isSameAppend = a.appendKey === undefined || b.appendKey === undefined || a.appendKey === b.appendKey;
  return isSameAppend && a.timeMs === b.timeMs && a.valueHash === b.valueHash;
}
