// The block format round-trips any records, and its parser rejects or decodes any bytes within bounds.
import { brotliCompressSync } from 'node:zlib';
import { encodeFrame, LruCache, packItems } from '@mendlog/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { addressOf, POSITIONS } from '../../../src/storage/packs/addresses.js';
import { BLOCK_BYTES_MAX, decodeBlock, encodeBlock } from '../../../src/storage/packs/block-format.js';
import { decompress } from '../../../src/storage/packs/codec.js';
import { version } from '../../support/records.js';

const RUNS = { seed: Number(process.env.BLOCK_SEED ?? 1), numRuns: Number(process.env.BLOCK_RUNS ?? 300) };

const anyNumber = fc.oneof(
  fc.integer({ min: 1, max: 5 }),
  fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
);
const anyAppend = fc.record({ id: fc.uint8Array({ minLength: 16, maxLength: 16 }), attempt: fc.nat(255) });
const anyFrame = fc
  .tuple(
    anyNumber,
    fc.bigInt(0n, 2n ** 64n - 1n),
    anyNumber,
    fc.uint8Array({ maxLength: 300 }),
    fc.option(anyAppend),
  )
  .map(([counter, origin, timeMs, value, append]) =>
    encodeFrame({ version: version(counter, origin), timeMs, value, ...(append && { append }) }),
  );
const anyAddress = fc.tuple(fc.nat(2 ** 32 - 1), fc.nat(POSITIONS - 1)).map(([id, at]) => addressOf(id, at));
const anyBlock = fc
  .uniqueArray(fc.tuple(anyAddress, anyFrame), { selector: ([address]) => address })
  .map((records) => {
    records.sort(([a], [b]) => a - b);
    const { bytes, ends } = packItems(
      '',
      records.map(([, frame]) => frame),
    );
    return { bytes: Buffer.from(bytes), ends, addresses: Float64Array.from(records, ([address]) => address) };
  });

test(`block: any records are decoded as they were (BLOCK_SEED=${RUNS.seed})`, () => {
  fc.assert(
    fc.property(anyBlock, (block) => void expect(decodeBlock(encodeBlock(block))).toEqual(block)),
    RUNS,
  );
});

test(`block: changed or truncated bytes are rejected, or give consistent records (BLOCK_SEED=${RUNS.seed})`, () => {
  const anyEdits = fc.array(fc.tuple(fc.oneof(fc.nat(60), fc.nat()), fc.nat(255)), {
    minLength: 1,
    maxLength: 4,
  });
  const outcomes = new Set<string>();
  fc.assert(
    fc.property(anyBlock, anyEdits, fc.option(fc.nat(), { freq: 2 }), (block, edits, cut) => {
      const encoded = Buffer.from(encodeBlock(block));
      for (const [at, byte] of edits) encoded[at % encoded.length] = byte;
      let decoded: ReturnType<typeof decodeBlock>;
      try {
        decoded = decodeBlock(cut === null ? encoded : encoded.subarray(0, cut % encoded.length));
      } catch (error) {
        outcomes.add('rejected');
        return void expect(error).toMatchObject({ code: 'MALFORMED' });
      }
      outcomes.add('decoded');
      expect(decoded.ends.at(-1) ?? 0).toBe(decoded.bytes.length);
      expect(decodeBlock(encodeBlock(decoded))).toEqual(decoded);
    }),
    { ...RUNS, numRuns: 4 * RUNS.numRuns },
  );
  expect(outcomes.size).toBe(2);
});

test('block: decompression stops at the stated size, and at the limit', () => {
  const bomb = brotliCompressSync(Buffer.alloc(BLOCK_BYTES_MAX + 1), { params: { 1: 1 } });
  for (const stated of [1000, 2 ** 32 - 1]) expect(() => decompress(bomb, stated)).toThrow(RangeError);
});

test('cache: it stays within its size by evicting the least recently used', () => {
  const cache = new LruCache<string, number>(10);
  for (const key of ['a', 'b', 'c']) cache.set(key, 1, 3);
  cache.get('a');
  cache.set('d', 1, 3);
  expect(['a', 'b', 'c', 'd'].map((key) => cache.get(key))).toEqual([1, undefined, 1, 1]);
  cache.set('too large', 1, 11);
  expect(['a', 'too large'].map((key) => cache.get(key))).toEqual([undefined, undefined]);
});
