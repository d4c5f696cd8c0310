// Imports of export files that were re-encoded or compressed: each is imported completely, or the error names the
// cause.

import { gzipSync } from 'node:zlib';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { describe, expect, test } from 'vitest';
import { importPartition } from '../../src/offline/index.ts';

const LINES = [
  '{"mendlog":"partition","format":1,"partition":"colours","head":2,"trimmedTo":0}',
  '{"version":"1-0000000000001","timeMs":1,"key":"café 😀","value":"cmVk"}',
  '{"version":"2-0000000000001","timeMs":2,"value":"/w=="}',
  '{"end":true,"records":2}',
];
const TEXT = LINES.map((line) => `${line}\n`).join('');
const WINDOWS = LINES.join('\r\n');
const utf16le = (text: string) => Buffer.from(text, 'utf16le');
const utf16be = (text: string) => utf16le(text).swap16();

const newStore = () => new MemoryStore({ storeId: 'in memory', kernel, tagKeyOf });

function* piecesOf(bytes: Uint8Array, pieceBytes: number): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
}

describe('import', () => {
  test.each<[what: string, bytes: Uint8Array]>([
    ['as it was exported', Buffer.from(TEXT)],
    ['a blank last line', Buffer.from(`${TEXT}\n`)],
    ['blank lines all over', Buffer.from(`\n${TEXT.replaceAll('\n', '\n  \n')}`)],
    ['a byte-order mark', Buffer.from(`\ufeff${TEXT}`)],
    ['CRLF', Buffer.from(WINDOWS)],
    ['CRLF, a byte-order mark and a blank last line', Buffer.from(`\ufeff${WINDOWS}\r\n\r\n`)],
    ['UTF-16LE with a BOM', utf16le(`\ufeff${WINDOWS}`)],
    ['UTF-16BE with a BOM', utf16be(`\ufeff${TEXT}`)],
    ['gzip', gzipSync(TEXT)],
    ['gzip in two members', Buffer.concat([gzipSync(TEXT.slice(0, 99)), gzipSync(TEXT.slice(99))])],
    ['gzip of UTF-16', gzipSync(utf16le(`\ufeff${TEXT}`))],
  ])('import: accepts an export that was re-encoded or compressed (%s)', async (_, bytes) => {
    for (const pieceBytes of [1, 7, 1 << 20]) {
      await using store = Object.assign(newStore(), { [Symbol.asyncDispose]: () => store.close() });
      expect(await importPartition(store, piecesOf(bytes, pieceBytes))).toMatchObject({
        ...{ partition: 'colours', records: 2, added: 2 },
      });
    }
  });

  test.each<[what: string, bytes: Uint8Array, message: RegExp]>([
    ['truncated gzip', gzipSync(TEXT).subarray(0, 60), /^the gzip data is truncated or corrupt/],
    ['gzip in gzip', gzipSync(gzipSync(TEXT)), /^the input is compressed with gzip twice/],
    ['UTF-16 without a BOM', utf16le(TEXT), /^line 1: an export has one record per line/],
    ['a lone surrogate', utf16le(`\ufeff${TEXT.replace('😀', '\ud83d')}`), /^line 2: it is not UTF-8/],
    [
      'half a character of UTF-16',
      utf16le(`\ufeff${TEXT}`).subarray(0, -1),
      /^the input ends in the middle of a UTF-16 character/,
    ],
    [
      'text that is not an export',
      Buffer.from('colours\n'),
      /^line 1: an export has one record per line and begins with \{"mendlog":/,
    ],
    [
      'zip',
      Buffer.from('504b030414000000', 'hex'),
      /^the input is compressed with zip; decompress it first$/,
    ],
  ])('import: unreadable input is rejected with the reason (%s)', async (_, bytes, message) => {
    await expect(importPartition(newStore(), [bytes])).rejects.toEqual(
      expect.objectContaining({ code: 'MALFORMED', message: expect.stringMatching(message) }),
    );
  });
});
