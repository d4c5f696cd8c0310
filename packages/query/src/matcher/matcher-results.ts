/** Unpacks the results of the matcher. crates/search/src/lib.rs points to their formats. */

import { MendlogError, type RequiredTokens, type TimeWindow } from '@mendlog/core';
import { queryError } from '../filters/query.ts';
import type { QueryRow } from '../pipes/pipe.ts';
import { NO_TIME, type SearchGoal } from '../search/collector.ts';
import type { BlockSummary, ColumnMatches, QueryRows } from './compiled-query.ts';
import type { Matches } from './matches.ts';

const QUERY_ERROR = 1;
const TOO_LARGE = 3;
const CORRUPT_BLOCK = 4;
const COLUMN_PREFIX_BYTES = 8;
const HEAD_BYTES = 24;
const SUMMARY_HEAD_BYTES = 56;
const CONDITIONS = ['all', 'any'] as const;

export function parseLines<Line>({ buffer, byteOffset, length }: Uint8Array): Line[] {
  return JSON.parse(
    `[${Buffer.from(buffer, byteOffset, length).toString().trimEnd().replaceAll('\n', ',')}]`,
  );
}

/** A line of a finished aggregate: a row, a warning or a tally. */
export type ResultLine = QueryRow | string | [string, number, number, number];

export function resultOf(lines: readonly ResultLine[]): QueryRows {
  return {
    rows: lines.filter((line): line is QueryRow => typeof line !== 'string' && !Array.isArray(line)),
    tallies: lines
      .filter((line) => Array.isArray(line))
      .map(([partition, stated, missing, unreadable]) => ({ partition, stated, missing, unreadable })),
    warnings: lines.filter((line) => typeof line === 'string'),
  };
}

export function checked({ buffer, byteOffset, length }: Uint8Array): Buffer {
  const result = Buffer.from(buffer, byteOffset, length);
  const status = result.readUInt32LE(0);
  if (status === QUERY_ERROR) throw queryError(result.readUInt32LE(4), result.toString('utf8', 8));
  if (status === TOO_LARGE) throw new MendlogError('TOO_LARGE', result.toString('utf8', 4));
  if (status !== 0) throw new TypeError('the matcher was given a malformed frame or query');
  return result;
}

export function unpackRequired(result: Buffer): RequiredTokens {
  let at = 4;
  const next = (): RequiredTokens => {
    const [kind, number] = [CONDITIONS[result.readUInt32LE(at)], result.readUInt32LE(at + 4)];
    at += 8;
    return kind === undefined ? number : { kind, operands: Array.from({ length: number }, next) };
  };
  return next();
}

export function unpackSummary(result: Buffer): BlockSummary {
  const tokens = new Uint32Array(
    result.buffer,
    result.byteOffset + SUMMARY_HEAD_BYTES,
    result.readUInt32LE(4),
  );
  const bytes = result.subarray(SUMMARY_HEAD_BYTES + tokens.byteLength);
  const [times = NO_TIME, absolute = NO_TIME, local = NO_TIME] = [8, 24, 40].map((at) => spanAt(result, at));
  return {
    tokens,
    times,
    detectedTimes: { absolute, local },
    columns:
      bytes.length === 0 ? undefined : { bytes, headBytes: COLUMN_PREFIX_BYTES + bytes.readUInt32LE(0) },
  };
}

function spanAt(result: Buffer, at: number): TimeWindow | undefined {
  const [fromMs, toMs] = [result.readDoubleLE(at), result.readDoubleLE(at + 8)];
  return fromMs <= toMs ? { fromMs, toMs } : undefined;
}

export function unpack(result: Buffer): Matches {
  const { buffer, byteOffset } = result;
  const count = result.readUInt32LE(4);
  const positionsAt = HEAD_BYTES + 12 * count;
  const partial = result.subarray(positionsAt + 4 * count);
  return {
    timesMs: new Float64Array(buffer, byteOffset + HEAD_BYTES, count),
    nanos: new Uint32Array(buffer, byteOffset + HEAD_BYTES + 8 * count, count),
    positions: new Uint32Array(buffer, byteOffset + positionsAt, count),
    ...(partial.length > 0 && { partial }),
    span: spanAt(result, 8),
  };
}

export function unpackFrames(result: Uint8Array): ColumnMatches['rebuilt'] | undefined {
  const next = sectionsOf(result);
  return next && framesOf(next);
}

export function unpackScan(result: Uint8Array, { kind }: SearchGoal): ColumnMatches | undefined {
  const next = sectionsOf(result);
  if (next === undefined) return undefined;
  const outcomes = numbersOf(next());
  const wanted: number[][] = [];
  for (let at = 0; at < outcomes.length;) {
    const extents: number[] = [];
    for (let left = 2 * (outcomes[at++] as number); left > 0; left--) extents.push(outcomes[at++] as number);
    wanted.push(extents);
  }
  const [rebuilt, section] = [framesOf(next), next()];
  const partial = section.length > 0 ? section : undefined;
  return { wanted, rebuilt, collected: kind === 'hits' ? { kind, hits: [] } : { kind, partial } };
}

/** Returns a function that takes the next section, or undefined for a corrupt block. */
function sectionsOf(result: Uint8Array): (() => Uint8Array) | undefined {
  if (result[0] === CORRUPT_BLOCK) return undefined;
  const bytes = checked(result);
  let end = 0;
  return () => {
    const start = 8 * Math.ceil(end / 8) + 8;
    end = start + bytes.readUInt32LE(start - 4);
    return result.subarray(start, end);
  };
}

function framesOf(next: () => Uint8Array): ColumnMatches['rebuilt'] {
  return { bytes: next(), ends: numbersOf(next()) };
}

function numbersOf({ buffer, byteOffset, length }: Uint8Array): Uint32Array {
  return new Uint32Array(buffer, byteOffset, length / 4);
}
