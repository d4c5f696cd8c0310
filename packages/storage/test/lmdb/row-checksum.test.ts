import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { RowChecksum } from '../../src/formats/row-checksum.ts';

const checksum = new RowChecksum('rows');
const bytesOf = (length: number) => Buffer.from(Array.from({ length }, (_, i) => (i * 167 + length) % 256));

test("row checksum: it is zlib's CRC-32 for short and long values", () => {
  for (let length = 1; length <= 300; length++) {
    const value = bytesOf(length);
    expect(checksum.append('', value).readUInt32BE(length)).toBe(crc32(value, crc32('rows')));
  }
});

test.each([0, 1, 128, 129])(
  'row checksum: any flipped bit of a row in a page is found (value=%i bytes)',
  (length) => {
    const key = bytesOf(12);
    const page = Buffer.concat([bytesOf(8), key, checksum.append(key, bytesOf(length)), bytesOf(8)]);
    const end = page.length - 8;
    expect(checksum.isIntactAt(page, 8, 20, end)).toBe(true);
    expect(checksum.isIntactAt(page, 8, 20, 23)).toBe(false);
    for (let bit = 8 * 8; bit < 8 * end; bit++) {
      const flipped = Buffer.from(page);
      flipped.writeUInt8(page.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      expect(checksum.isIntactAt(flipped, 8, 20, end)).toBe(false);
    }
  },
);
