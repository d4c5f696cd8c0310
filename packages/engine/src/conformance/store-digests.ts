/** Reads a partition's records and checks its digests against a simple reference computation. */

import {
  allRows,
  DIGEST_LAYOUT,
  frameVersion,
  INDEXED_ROW_BYTES,
  LIMITS,
  ROW_BYTES,
  rowIndexOf,
  type EngineStore as Store,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import { expectEqual } from './expect.ts';
import { type TagKeys, tagOfFrame } from './test-records.ts';

export const EVERYTHING: VersionRange = {
  from: VERSION_LOWEST,
  to: VERSION_HIGHEST,
  limit: LIMITS.batchRecordsMax,
};
export const UNBOUNDED = Number.MAX_SAFE_INTEGER;

/** All frames of a partition, page by page. */
export function framesOf(store: Store, partition: string): Uint8Array[] {
  const frames: Uint8Array[] = [];
  let from: Version | undefined = VERSION_LOWEST;
  while (from !== undefined) {
    const page = store.readRange(partition, { ...EVERYTHING, from }, UNBOUNDED);
    frames.push(...page.frames);
    const last = page.frames.at(-1);
    if (page.truncated && last === undefined) throw new Error('truncated page: expected a frame, got none');
    from = page.truncated && last !== undefined ? versionAfter(frameVersion(last)) : undefined;
  }
  return frames;
}

/** Throws unless the root and the rows of every level match these frames. */
export function expectDigests(
  store: Store,
  partition: string,
  { frames, tags }: { frames: readonly Uint8Array[]; tags: TagKeys },
): void {
  const tagged = frames.map((bytes) => ({
    counter: frameVersion(bytes).counter,
    tag: tagOfFrame(tags, partition, bytes),
  }));
  for (let level = 0; level < DIGEST_LAYOUT.levels; level++) {
    const rows = new Map<number, bigint[]>();
    for (const { counter, tag } of tagged) addTag(rows, rowIndexOf(counter, level), tag);
    const expected = words([...rows].sort(([a], [b]) => a - b).flatMap(([i, row]) => [BigInt(i), ...row]));
    const came = store.rows(partition, level, [allRows(level)]);
    expectEqual(rowsOf(came), rowsOf(expected), `digest rows of ${partition}, level ${level}`);
  }
  const sum = new Map<number, bigint[]>();
  for (const { tag } of tagged) addTag(sum, 0, tag);
  const root = store.summary(partition)?.root ?? new Uint8Array(ROW_BYTES);
  expectEqual(root, words(sum.get(0) ?? [0n, 0n, 0n]), `root of ${partition}`);
}

/** Adds a record hash to a digest row: each of its 64-bit halves to one sum, and 1 to the count. */
function addTag(rows: Map<number, bigint[]>, index: number, tag: Uint8Array): void {
  const lanes = new DataView(tag.buffer, tag.byteOffset, tag.byteLength);
  const [lane0 = 0n, lane1 = 0n, count = 0n] = rows.get(index) ?? [];
  rows.set(index, [lane0 + lanes.getBigUint64(0, true), lane1 + lanes.getBigUint64(8, true), count + 1n]);
}

/** The low 64 bits of each number, little-endian. */
function words(numbers: readonly bigint[]): Uint8Array {
  const bytes = new Uint8Array(numbers.length * 8);
  const view = new DataView(bytes.buffer);
  for (const [i, number] of numbers.entries()) view.setBigUint64(i * 8, BigInt.asUintN(64, number), true);
  return bytes;
}

function rowsOf(packed: Uint8Array): Uint8Array[] {
  const rows = Math.ceil(packed.length / INDEXED_ROW_BYTES);
  return Array.from({ length: rows }, (_, i) =>
    packed.subarray(i * INDEXED_ROW_BYTES, (i + 1) * INDEXED_ROW_BYTES),
  );
}
