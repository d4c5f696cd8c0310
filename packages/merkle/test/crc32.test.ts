import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { loadCrc32 } from '../src/index.ts';

test('crc32: every kernel continues a checksum as zlib does', () => {
  const bytes = Uint8Array.from({ length: 5000 }, (_, i) => i * i);
  expect(loadCrc32()(Buffer.from('123456789'), 0)).toBe(0xcbf43926);
  for (const at of [1, 127, 4999])
    expect(loadCrc32()(bytes.subarray(at), crc32(bytes.subarray(0, at)))).toBe(crc32(bytes));
});
