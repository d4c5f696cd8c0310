// Decoding of logs and exports: the result is the same for any chunk size, and errors say why input cannot be decoded.
import { isUtf8 } from 'node:buffer';
import { PassThrough } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decodedInput } from '../../src/common/decoded-input.ts';

const TEXT = 'one\r\nzwö 🍵\r\n';
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

async function decode(bytes: Buffer, { size = bytes.length } = {}) {
  async function* input() {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const chunks: Uint8Array[] = [];
  const skipped: number[] = [];
  for await (const chunk of decodedInput(input(), (count) => skipped.push(count))) chunks.push(chunk);
  return { bytes: Buffer.concat(chunks), skipped };
}

test.each([
  ['UTF-8', Buffer.from(TEXT), TEXT],
  ['UTF-16LE', utf16(TEXT), TEXT],
  ['UTF-16BE', utf16(TEXT).swap16(), TEXT],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${TEXT}`), TEXT],
  ['UTF-16 that begins with an empty line', utf16('\nnext'), '\nnext'],
  ['gzip of UTF-16', gzipSync(utf16(TEXT)), TEXT],
  ['two gzip members', Buffer.concat([gzipSync(TEXT), gzipSync(TEXT)]), TEXT + TEXT],
  ['text that starts like bzip2', Buffer.from('BZh9 started\n'), 'BZh9 started\n'],
  ['fields separated by NUL', Buffer.from('a\0b\0c\0\nplain line\n'), 'a\0b\0c\0\nplain line\n'],
  ['UTF-16 with the byte of a line feed in a character', utf16('at 上\nnext'), 'at 上\nnext'],
  ['one character', Buffer.from('a'), 'a'],
])('input: decoded in chunks of any size (%s)', async (_, bytes, text) => {
  for (let size = 1; size <= bytes.length; size++)
    expect((await decode(bytes, { size })).bytes.toString(), `chunks of ${size} bytes`).toBe(text);
});

test('input: only leading zeros are skipped, and they are counted', async () => {
  const bytes = Buffer.concat([Buffer.alloc(101), Buffer.from('one\0\0\0\0\n')]);
  for (const size of [1, 7, 200])
    expect(await decode(bytes, { size })).toEqual({ bytes: bytes.subarray(101), skipped: [101] });
});

test('input: a lone surrogate makes only its own line invalid', async () => {
  const { bytes } = await decode(utf16('one\ntw\ud83do\nthree'));
  const lines = bytes.toString('latin1').split('\n');
  expect(lines.map((line) => isUtf8(Buffer.from(line, 'latin1')))).toEqual([true, false, true]);
});

test.each([
  [gzipSync(TEXT).subarray(0, -6), 'the gzip data is truncated or corrupt'],
  [gzipSync(gzipSync(TEXT)), 'compressed with gzip twice'],
  [Buffer.from('28b52ffd0458', 'hex'), 'compressed with zstd'],
  [Buffer.from('fffe000061000000', 'hex'), 'UTF-32'],
  [utf16(TEXT).subarray(0, -1), 'ends in the middle of a UTF-16 character'],
])('input: the error says why the input cannot be decoded (%#)', async (bytes, message) => {
  await expect(decode(bytes)).rejects.toThrow(message);
});

test('input: a short first line is passed on without waiting for more', async () => {
  async function* input() {
    yield Buffer.from('a\n');
    await new Promise(() => {});
  }
  const chunks = decodedInput(input(), () => {})[Symbol.asyncIterator]();
  expect(String((await chunks.next()).value)).toBe('a\n');
});

test.each([
  ['read in part', Buffer.from(TEXT)],
  ['refused', Buffer.from('28b52ffd0458', 'hex')],
])('input: a stream is closed when it is %s', async (_, bytes) => {
  const stream = new PassThrough();
  stream.write(bytes);
  const chunks = decodedInput(stream);
  await chunks.next().catch(() => {});
  await chunks.return();
  await expect.poll(() => stream.destroyed).toBe(true);
});
