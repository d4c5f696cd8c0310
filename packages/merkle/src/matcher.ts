/**
 * Wraps the search functions of a compiled module, WASM or native, as a matcher. It unpacks their results,
 * whose formats batch.rs, tokens.rs and summary.rs in crates/merkle/search/src describe.
 */
import { randomInt } from 'node:crypto';
import {
  ALL_RECORDS,
  type BlockSummary,
  type CompiledPlan,
  type CompiledQuery,
  type Matcher,
  type Matches,
  type MatchOptions,
  MendlogError,
  NO_TIME,
  type PackedGroup,
  type Plan,
  type QueryRow,
  queryError,
  type RequiredTokens,
  type TimeWindow,
  type TimeZone,
} from '@mendlog/core';
import type * as glue from '../wasm/search.js';
import { encodePlan } from './plan-program.js';
import { encodeProgram } from './query-program.js';

export type Search = Pick<typeof glue, 'search' | 'mergePartials' | 'requiredTokens' | 'summarize'>;

const QUERY_ERROR = 1;
const TOO_LARGE = 3;
const HEAD_BYTES = 24;
const SUMMARY_HEAD_BYTES = 56;
const CONDITIONS = ['all', 'any'] as const;

export function matcherOf(load: () => Search): Matcher {
  let loaded: Search | undefined;
  return {
    compile(query, fields = []) {
      loaded ??= load();
      return compiledQuery(loaded, encodeProgram(query, fields), fields.length)();
    },
    compilePlan(plan) {
      loaded ??= load();
      return compiledPlan(loaded, plan);
    },
    summarize({ bytes, ends }, { findsRare }) {
      loaded ??= load();
      return unpackSummary(checked(loaded.summarize(bytes, ends, findsRare, randomInt(2 ** 31))));
    },
  };
}

function compiledQuery(
  module: Search,
  program: Uint8Array,
  fieldCount = 0,
): (name?: string, zone?: TimeZone) => CompiledQuery {
  // This compiles the regular expressions, which may fail.
  const required = unpackRequired(checked(module.requiredTokens(program)));
  return (name = '', zone = undefined) => ({
    ...(zone && { zone }),
    requiredTokens: () => required,
    match({ bytes, ends }: PackedGroup, { window, wantsSpan = false }: MatchOptions = {}) {
      const { fromMs = -Infinity, toMs = Infinity } = window ?? {};
      const times = new Float64Array([fromMs, toMs].concat(zone?.changes ?? []));
      return unpack(checked(module.search(program, name, bytes, ends, times, wantsSpan)), fieldCount);
    },
  });
}

function compiledPlan(module: Search, plan: Plan): CompiledPlan {
  const program = encodePlan(plan, { wantsRows: false });
  const pipes = plan.paging?.pipes ?? [];
  const rendering = compiledQuery(
    module,
    encodePlan({ ...plan, filter: ALL_RECORDS, pipes }, { wantsRows: true }),
  );
  const merge = (partials: readonly Uint8Array[], finishes = false): Buffer =>
    checked(module.mergePartials(program, Buffer.concat(partials), finishes)).subarray(4);
  return {
    on: compiledQuery(module, program),
    merge,
    rows(frames, zone) {
      const { partial: lines = new Uint8Array() } = rendering(frames.partition, zone).match(frames);
      return { rows: parseLines<QueryRow>(lines), bytes: lines.length };
    },
    finish(partials) {
      const lines = parseLines<QueryRow | string>(merge(partials, true));
      return {
        rows: lines.filter((line) => typeof line !== 'string'),
        warnings: lines.filter((line) => typeof line === 'string'),
      };
    },
  };
}

function parseLines<Line>({ buffer, byteOffset, length }: Uint8Array): Line[] {
  return JSON.parse(
    `[${Buffer.from(buffer, byteOffset, length).toString().trimEnd().replaceAll('\n', ',')}]`,
  );
}

function checked({ buffer, byteOffset, length }: Uint8Array): Buffer {
  const result = Buffer.from(buffer, byteOffset, length);
  const status = result.readUInt32LE(0);
  if (status === QUERY_ERROR) throw queryError(result.readUInt32LE(4), result.toString('utf8', 8));
  if (status === TOO_LARGE) throw new MendlogError('TOO_LARGE', result.toString('utf8', 4));
  if (status !== 0) throw new TypeError('the matcher was given a malformed frame or query');
  return result;
}

function unpackRequired(result: Buffer): RequiredTokens {
  let at = 4;
  const next = (): RequiredTokens => {
    const [kind, number] = [CONDITIONS[result.readUInt32LE(at)], result.readUInt32LE(at + 4)];
    at += 8;
    return kind === undefined ? number : { kind, operands: Array.from({ length: number }, next) };
  };
  return next();
}

function unpackSummary(result: Buffer): BlockSummary {
  const tokens = new Uint32Array(
    result.buffer,
    result.byteOffset + SUMMARY_HEAD_BYTES,
    result.readUInt32LE(4),
  );
  const [times = NO_TIME, absolute = NO_TIME, local = NO_TIME] = [8, 24, 40].map((at) => spanAt(result, at));
  return {
    tokens,
    times,
    detectedTimes: { absolute, local },
    isRare: result.subarray(SUMMARY_HEAD_BYTES + tokens.byteLength),
  };
}

function spanAt(result: Buffer, at: number): TimeWindow | undefined {
  const [fromMs, toMs] = [result.readDoubleLE(at), result.readDoubleLE(at + 8)];
  return fromMs <= toMs ? { fromMs, toMs } : undefined;
}

function unpack(result: Buffer, fieldCount: number): Matches {
  const { buffer, byteOffset } = result;
  const count = result.readUInt32LE(4);
  const positionsAt = HEAD_BYTES + 12 * count;
  const spans = new Uint32Array(buffer, byteOffset + positionsAt + 4 * count, 2 * count * fieldCount);
  const texts = result.subarray(positionsAt + 4 * count + spans.byteLength);
  return {
    timesMs: new Float64Array(buffer, byteOffset + HEAD_BYTES, count),
    nanos: new Uint32Array(buffer, byteOffset + HEAD_BYTES + 8 * count, count),
    positions: new Uint32Array(buffer, byteOffset + positionsAt, count),
    values: valuesOf(spans, texts, fieldCount),
    ...(fieldCount === 0 && texts.length > 0 && { partial: texts }),
    span: spanAt(result, 8),
  };
}

function valuesOf(spans: Uint32Array, texts: Buffer, fieldCount: number): Matches['values'] {
  const values = Array.from({ length: fieldCount }, (): (string | undefined)[] => []);
  const decoded = new Map<number, string>();
  for (let i = 0; 2 * i < spans.length; i++) {
    const start = spans[2 * i] as number;
    const end = spans[2 * i + 1] as number;
    let text = start === end ? undefined : decoded.get(start);
    if (text === undefined && start < end) {
      text = texts.toString('utf8', start, end);
      decoded.set(start, text);
    }
    values[i % fieldCount]?.push(text);
  }
  return values;
}
