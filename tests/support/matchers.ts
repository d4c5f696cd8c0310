// The query matchers that are available (WebAssembly, and the native addon if it was built), and a builder of record
// frames for them.
import { encodeFrame, type LogRecord } from '@mendlog/core';
import { loadMatcher } from '@mendlog/query/matcher';
import { nativeBuild } from './native-build.ts';

export const ARRIVAL_MS = 1_700_000_000_123;

/** The addon exists only if it was built. */
export const MATCHERS = (
  nativeBuild().files.length > 0 ? (['wasm', 'native'] as const) : (['wasm'] as const)
).map((kind) => ({ kind, matcher: loadMatcher({ kind }) }));

export function frameOf(value: string | Uint8Array, rest: Partial<LogRecord> = {}): Uint8Array {
  const version = { counter: 1, origin: '0123456789abc' };
  return encodeFrame({ version, timeMs: ARRIVAL_MS, value: Buffer.from(value), ...rest });
}
