// Decoding of the cluster secret: the same text gives the same secret however its file was saved. Also covers how
// earlier releases decoded the same files.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { textOf } from '../../src/common/read-text.ts';
import { decodeSecret } from '../../src/common/secret-decoding.ts';

const SECRET = 'café, blanks and all';
const MARK = '\ufeff';

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const meantBy = (given: string | Uint8Array) => hex(decodeSecret(given).meant);

function bigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16();
}

describe('secret decoding', () => {
  test.each([
    ['a variable', SECRET],
    ['a variable with a trailing newline', `${SECRET}\n`],
    ['a file', Buffer.from(SECRET)],
    ['a file that ends in CRLF', Buffer.from(`${SECRET}\r\n`)],
    ['a file with a BOM', Buffer.from(MARK + SECRET)],
    ['UTF-16', Buffer.from(`${MARK + SECRET}\r\n`, 'utf16le')],
    ['byte-swapped UTF-16', bigEndian(MARK + SECRET)],
    ['UTF-16 without a BOM', Buffer.from(SECRET, 'utf16le')],
    ['byte-swapped UTF-16 without a BOM', bigEndian(SECRET)],
  ])('secret decoding: the same text gives the same secret from any source (%s)', (_, given) => {
    expect(meantBy(given)).toBe(hex(Buffer.from(SECRET)));
  });

  test('secret decoding: binary secrets are unchanged, except for trailing newlines that a shell would strip', () => {
    const bytes = Buffer.from('8091b899900aa1b5', 'hex');
    expect(meantBy(bytes)).toBe('8091b899900aa1b5');
    expect(meantBy(Buffer.concat([bytes, Buffer.from('\r\n')]))).toBe('8091b899900aa1b5');
  });

  test('secret decoding: two binary secrets that earlier releases confused are now distinct', () => {
    const [one, other] = [Buffer.alloc(32, 0x80), Buffer.alloc(32, 0x81)].map((bytes) => decodeSecret(bytes));
    expect(one?.meant).not.toEqual(other?.meant);
    expect(one?.earlier).toEqual(other?.earlier);
  });

  test('secret decoding: the legacy form is a file as decoded by Node.js, or a variable unchanged (random content)', async () => {
    const asBefore = (text: string) => hex(new TextEncoder().encode(text));
    const readingsOf = (given: string | Uint8Array) => {
      const { meant, earlier } = decodeSecret(given);
      return [meant, ...earlier].map(hex);
    };
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        expect(readingsOf(bytes)).toContain(asBefore(Buffer.from(bytes).toString('utf8').trim()));
      }),
    );
    await fc.assert(
      fc.property(fc.string(), (text) => {
        expect(readingsOf(text)).toContain(asBefore(text));
      }),
    );
  });

  test('secret decoding: an ordinary secret has no separate legacy form', () => {
    expect(decodeSecret(SECRET).earlier).toEqual([]);
    expect(decodeSecret(Buffer.from(SECRET)).earlier).toEqual([]);
  });
});

describe('text', () => {
  test('text: bytes in an unsupported encoding are not treated as text', () => {
    expect(textOf(Buffer.from('Données', 'latin1'))).toBeUndefined();
    expect(textOf(Buffer.from('fffe00', 'hex'))).toBeUndefined();
    expect(textOf(Buffer.alloc(0))).toBe('');
  });
});
