import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { cacheChecksums, checksumOf } from '../../src/engine/blocks/checksums.ts';

const noise = () => new Uint8Array(createHash('shake128', { outputLength: 70_000 }).update('').digest());

test('checksums: any view of cached pages has the CRC-32 of its bytes', () => {
  const bytes = noise();
  cacheChecksums(bytes);
  const offsets = [0, 1, 8191, 8192, 8193, 16_384, 24_575, 24_577, 65_535, 65_536, 70_000];
  for (const from of offsets)
    for (const to of offsets.filter((offset) => offset > from))
      for (const seed of [0, 1, 0xffff_ffff]) {
        const view = bytes.subarray(from, to);
        expect(checksumOf([view, view], seed)).toBe(crc32(Buffer.concat([view, view]), seed));
      }
});

test('checksums: a cached page is not read again, and a part of a shared buffer is never cached', () => {
  const [whole, shared] = [noise(), noise().subarray(0, 60_000)];
  for (const bytes of [whole, shared]) {
    cacheChecksums(bytes);
    bytes.fill(0, 100, 200);
  }
  expect(checksumOf([whole])).toBe(crc32(noise()));
  expect(checksumOf([shared])).toBe(crc32(shared));
});
