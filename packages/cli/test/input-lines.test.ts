// Line splitting does not depend on how the stream is chunked.
import { LIMITS } from '@mendlog/core';
import { expect, test } from 'vitest';
import { inputLines } from '../src/records/input-lines.js';

async function linesOf(chunks: readonly Uint8Array[]): Promise<string[]> {
  const lines: string[] = [];
  async function* input() {
    yield* chunks;
  }
  for await (const block of inputLines(input()))
    lines.push(...block.map((line) => Buffer.from(line).toString()));
  return lines;
}

test('lines: LF, CRLF, a byte-order mark and an unterminated last line are handled at any chunk size', async () => {
  const bytes = Buffer.from('\ufeffone\r\n\n\r\nt\rwo\nlast ü');
  const expected = ['one', '', '', 't\rwo', 'last ü'];
  for (let size = 1; size <= bytes.length; size++) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      bytes.subarray(i * size, (i + 1) * size),
    );
    expect(await linesOf(chunks), `chunks of ${size} bytes`).toEqual(expected);
  }
  expect(await linesOf([])).toEqual([]);
  expect(await linesOf([Buffer.from('\n')])).toEqual(['']);
  // A byte-order mark is dropped only from the first line.
  expect(await linesOf([Buffer.from('a\n'), Buffer.from('\ufeffb\n')])).toEqual(['a', '\ufeffb']);
});

test('lines: an unterminated line is not buffered without limit', async () => {
  let taken = 0;
  async function* endless() {
    for (;;) {
      taken++;
      yield Buffer.alloc(LIMITS.valueBytesMax / 4, 'x');
    }
  }
  const lengths: number[] = [];
  for await (const block of inputLines(endless())) lengths.push(...block.map((line) => line.length));
  expect(lengths).toHaveLength(1);
  expect(lengths[0]).toBeGreaterThan(LIMITS.valueBytesMax);
  expect(taken).toBeLessThan(10);
});
