// Deterministic JSON log lines, as text and as record frames, with helpers that write them to a store and read them
// back.
import {
  allRows,
  type EngineStore,
  encodeFrame,
  type LogRecord,
  type TailRange,
  unpackIndexedRows,
} from '@mendlog/core';
import { planQuery, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { counters, groupOf, version } from './records.ts';
import { hex, UNBOUNDED } from './store-digests.ts';

export const START_MS = 1_798_000_000_000;

export const requestOf = (n: number) => `r0${(Math.imul(n, 0x9e3779b1) >>> 0).toString(16)}`;

/** Every 150th line is an error. */
export function lineOf(n: number): string {
  const outcome = n % 150 === 0 ? { err: 'upstream timeout' } : { msg: 'request completed', rows: n % 50 };
  return JSON.stringify({ time: START_MS + 10 * n, host: `api-${n % 3}`, request: requestOf(n), ...outcome });
}

export function appendIdOf(n: number): Buffer {
  const id = Buffer.alloc(16, 0x5a);
  id.writeUInt32BE(n, 4);
  return id;
}

export function lineFrame(n: number, changes: Partial<LogRecord> = {}): Uint8Array {
  return encodeFrame({ version: version(n), timeMs: START_MS, value: Buffer.from(lineOf(n)), ...changes });
}

export function keyedLineFrame(n: number): Uint8Array {
  return lineFrame(n, { append: { id: appendIdOf(n), attempt: 0 } });
}

export async function writeLines(
  store: EngineStore,
  partition: string,
  last: number,
  frameOf = keyedLineFrame,
) {
  const frames = counters(1, last).map((n) => frameOf(n));
  for (let at = 0; at < last; at += 1000)
    await store.apply([groupOf(partition, frames.slice(at, at + 1000))], []);
  return frames;
}

/** Strings are compared far faster than long lists. */
export const joined = (frames: readonly Uint8Array[]) => `${frames.length} ${hex(Buffer.concat(frames))}`;

export function arrivedAfter(store: EngineStore, range: Pick<TailRange, 'after' | 'partitions'> = {}) {
  const records = [];
  for (let more = range; ;) {
    const page = store.tail({ ...more, recordsMax: 700, bytesMax: UNBOUNDED });
    records.push(...page.records);
    if (page.atEnd) return records;
    more = { ...range, after: page.cursor };
  }
}

export function rangesOf(store: EngineStore, partition: string, query = '') {
  const tokens = loadMatcher().compilePlan(planQuery(query)).on('', readingOf()).requiredTokens();
  return [...unpackIndexedRows(store.rows(partition, 1, [allRows(1)]))].flatMap(
    ([index, digest]) => store.compressedRanges?.(partition, { level: 1, index, digest }, tokens) ?? [],
  );
}
