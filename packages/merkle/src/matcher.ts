/**
 * Wraps the search functions of a compiled module, WASM or native, as a matcher. It unpacks their results,
 * whose formats batch.rs, tokens.rs and summary.rs in crates/merkle/search/src describe.
 */
import { randomInt } from 'node:crypto';
import {
  type BlockSummary,
  type CompiledQuery,
  type Matcher,
  type Matches,
  packItems,
  queryError,
  type RequiredTokens,
} from '@mendlog/core';
import type * as glue from '../wasm/search.js';
import { encodeProgram } from './query-program.js';

export type Search = Pick<typeof glue, 'search' | 'requiredTokens' | 'summarize'>;

const QUERY_ERROR = 1;
const HEAD_BYTES = 24;
const CONDITIONS = ['all', 'any'] as const;

export function matcherOf(load: () => Search): Matcher {
  let loaded: Search | undefined;
  return {
    compile(query, fields = []) {
      const program = encodeProgram(query, fields);
      loaded ??= load();
      const { search, requiredTokens } = loaded;
      const match: CompiledQuery['match'] = ({ bytes, ends }, { window, wantsSpan = false } = {}) => {
        const { fromMs = -Infinity, toMs = Infinity } = window ?? {};
        return unpack(checked(search(program, bytes, ends, fromMs, toMs, wantsSpan)), fields.length);
      };
      // Compiles the regular expressions, which may fail.
      match(packItems('', []));
      let required: RequiredTokens | undefined;
      return { match, requiredTokens: () => (required ??= unpackRequired(checked(requiredTokens(program)))) };
    },
    summarize({ bytes, ends }, { findsRare }) {
      loaded ??= load();
      return unpackSummary(checked(loaded.summarize(bytes, ends, findsRare, randomInt(2 ** 31))));
    },
  };
}

function checked({ buffer, byteOffset, length }: Uint8Array): Buffer {
  const result = Buffer.from(buffer, byteOffset, length);
  const status = result.readUInt32LE(0);
  if (status === QUERY_ERROR) throw queryError(result.readUInt32LE(4), result.toString('utf8', 8));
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
  const tokens = new Uint32Array(result.buffer, result.byteOffset + HEAD_BYTES, result.readUInt32LE(4));
  const times = { fromMs: result.readDoubleLE(8), toMs: result.readDoubleLE(16) };
  return { tokens, times, isRare: result.subarray(HEAD_BYTES + tokens.byteLength) };
}

function unpack(result: Buffer, fieldCount: number): Matches {
  const { buffer, byteOffset } = result;
  const count = result.readUInt32LE(4);
  const [fromMs, toMs] = [result.readDoubleLE(8), result.readDoubleLE(16)];
  const positionsAt = HEAD_BYTES + 12 * count;
  const spans = new Uint32Array(buffer, byteOffset + positionsAt + 4 * count, 2 * count * fieldCount);
  const texts = result.subarray(positionsAt + 4 * count + spans.byteLength);
  return {
    timesMs: new Float64Array(buffer, byteOffset + HEAD_BYTES, count),
    nanos: new Uint32Array(buffer, byteOffset + HEAD_BYTES + 8 * count, count),
    positions: new Uint32Array(buffer, byteOffset + positionsAt, count),
    values: valuesOf(spans, texts, fieldCount),
    span: fromMs <= toMs ? { fromMs, toMs } : undefined,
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
