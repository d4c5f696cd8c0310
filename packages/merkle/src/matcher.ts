/**
 * Wraps the `search` function of a compiled module, WASM or native, as a matcher. It packs the frames into one
 * buffer and unpacks the result, whose format crates/merkle/search/src/batch.rs describes.
 */
import { type Matcher, type Matches, type MatchOptions, queryError } from '@mendlog/core';
import type { search } from '../wasm/search.js';
import { encodeProgram } from './query-program.js';

export type Search = typeof search;

const QUERY_ERROR = 1;
const HEAD_BYTES = 24;

export function matcherOf(load: () => Search): Matcher {
  let loaded: Search | undefined;
  return {
    compile(query, fields = []) {
      const program = encodeProgram(query, fields);
      loaded ??= load();
      const run = loaded;
      const match = (frames: readonly Uint8Array[], { window, wantsSpan = false }: MatchOptions = {}) => {
        const { bytes, bounds } = pack(frames);
        const { fromMs = -Infinity, toMs = Infinity } = window ?? {};
        return unpack(run(program, bytes, bounds, fromMs, toMs, wantsSpan), fields.length);
      };
      // Compiles the regular expressions, which may fail.
      match([]);
      return { match };
    },
  };
}

/** The start and end of each frame in `bytes`. Frames that lie close together in one buffer are not copied. */
function pack(frames: readonly Uint8Array[]): { bytes: Uint8Array; bounds: Uint32Array } {
  const bounds = new Uint32Array(2 * frames.length);
  let buffer = frames[0]?.buffer;
  let size = 0;
  let first = Infinity;
  let last = 0;
  for (let i = 0; i < frames.length; i++) {
    const frame = frames[i] as Uint8Array;
    const start = frame.byteOffset;
    const end = start + frame.length;
    if (buffer !== undefined && frame.buffer !== buffer) buffer = undefined;
    if (start < first) first = start;
    if (end > last) last = end;
    size += frame.length;
    bounds[2 * i] = start;
    bounds[2 * i + 1] = end;
  }
  if (buffer !== undefined && last - first <= 2 * size) {
    for (let i = 0; i < bounds.length; i++) bounds[i] = (bounds[i] as number) - first;
    return { bytes: new Uint8Array(buffer, first, last - first), bounds };
  }
  const bytes = Buffer.allocUnsafe(size);
  for (let i = 0, end = 0; i < frames.length; i++) {
    const frame = frames[i] as Uint8Array;
    bytes.set(frame, end);
    bounds[2 * i] = end;
    end += frame.length;
    bounds[2 * i + 1] = end;
  }
  return { bytes, bounds };
}

function unpack({ buffer, byteOffset, length }: Uint8Array, fieldCount: number): Matches {
  const result = Buffer.from(buffer, byteOffset, length);
  const status = result.readUInt32LE(0);
  if (status === QUERY_ERROR) throw queryError(result.readUInt32LE(4), result.toString('utf8', 8));
  if (status !== 0) throw new TypeError('the matcher was given a malformed frame or query');
  const count = result.readUInt32LE(4);
  const [fromMs, toMs] = [result.readDoubleLE(8), result.readDoubleLE(16)];
  const positionsAt = HEAD_BYTES + 8 * count;
  const spans = new Uint32Array(buffer, byteOffset + positionsAt + 4 * count, 2 * count * fieldCount);
  const texts = result.subarray(positionsAt + 4 * count + spans.byteLength);
  return {
    timesMs: new Float64Array(buffer, byteOffset + HEAD_BYTES, count),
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
