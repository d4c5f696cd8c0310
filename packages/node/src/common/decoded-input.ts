/**
 * Decodes a stream of text as tools save it: gzipped by logrotate, with a byte-order mark by Windows, or preceded by
 * the zeros that copytruncate leaves. The first bytes decide, so it also works on a live pipe.
 *
 * It does not use TextDecoder, which either alters a damaged character of UTF-16 or rejects the lines around it too.
 */
import { isUtf8 } from 'node:buffer';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { codeOf, compressionOf, encodingOf, MendlogError, messageOf } from '@mendlog/core';

export type Chunks = AsyncIterable<Uint8Array | string> | Iterable<Uint8Array | string>;
type Bytes = AsyncGenerator<Uint8Array, void, undefined>;

const HEAD_BYTES = 4;
const GZIP = /^1f8b08/;
const UTF32 = /^(fffe0000|0000feff)/;
const MARK = /^(efbbbf|fffe|feff)?/;
const ZEROS = /^00000000/;
const LF = 10;

/** Yields the input decompressed, in UTF-8 and without a byte-order mark. Throws MALFORMED, with the cause. */
export async function* decodedInput(chunks: Chunks, onZerosSkipped = (_count: number): void => {}): Bytes {
  const input = bytesOf(chunks);
  try {
    let source = await peeked(input);
    if (GZIP.test(source.magic)) source = await peeked(gunzipped(source.from(0)));
    const compression = GZIP.test(source.magic) ? 'gzip twice' : compressionOf(source.head);
    // The magic number of bzip2 is ordinary text.
    if (compression !== undefined && !(compression === 'bzip2' && isUtf8(source.head)))
      throw new MendlogError('MALFORMED', `the input is compressed with ${compression}; decompress it first`);
    if (ZEROS.test(source.magic)) source = await peeked(afterZeros(source.from(0), onZerosSkipped));
    if (UTF32.test(source.magic))
      throw new MendlogError('MALFORMED', 'the input is UTF-32; convert it to UTF-8 first');
    const encoding = encodingOf(source.head);
    const text = source.from((MARK.exec(source.magic)?.[0].length ?? 0) / 2);
    yield* encoding === 'utf-8' ? text : fromUtf16(text, encoding === 'utf-16be');
  } finally {
    // This would wait for a read in progress, which on a live pipe may never end.
    input.return().catch(() => {});
  }
}

async function* bytesOf(chunks: Chunks): Bytes {
  for await (const chunk of chunks) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
}

/**
 * Reads the first bytes of a stream. If the first line is very short, returns without waiting for a second one. `from`
 * yields the whole stream from an offset within those bytes.
 */
async function peeked(input: Bytes): Promise<{ head: Buffer; magic: string; from(offset: number): Bytes }> {
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES && !head.includes(LF)) {
    const next = await input.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* from(offset: number): Bytes {
    yield head.subarray(offset);
    yield* input;
  }
  return { head, magic: head.toString('hex', 0, HEAD_BYTES), from };
}

async function* gunzipped(input: Bytes): Bytes {
  try {
    // An error of either stream is thrown by the iteration.
    yield* pipeline(input, createGunzip({ chunkSize: 64 * 1024 }), () => {});
  } catch (cause) {
    if (!String(codeOf(cause)).startsWith('Z_')) throw cause;
    throw new MendlogError('MALFORMED', `the gzip data is truncated or corrupt (${messageOf(cause)})`, {
      cause,
    });
  }
}

async function* afterZeros(input: Bytes, onSkipped: (count: number) => void): Bytes {
  let zeros = 0;
  let isSkipping = true;
  for await (const chunk of input) {
    if (!isSkipping) {
      yield chunk;
      continue;
    }
    const start = chunk.findIndex((byte) => byte !== 0);
    zeros += start === -1 ? chunk.length : start;
    if (start === -1) continue;
    isSkipping = false;
    onSkipped(zeros);
    yield chunk.subarray(start);
  }
  if (isSkipping) onSkipped(zeros);
}

async function* fromUtf16(input: Bytes, isBigEndian: boolean): Bytes {
  let rest = Buffer.alloc(0);
  for await (const chunk of input) {
    const bytes = Buffer.concat([rest, chunk]);
    let end = bytes.length - (bytes.length % 2);
    const endsInHighSurrogate = ((bytes[end - (isBigEndian ? 2 : 1)] ?? 0) & 0xfc) === 0xd8;
    if (endsInHighSurrogate) end -= 2;
    rest = bytes.subarray(end);
    const units = bytes.subarray(0, end);
    yield utf8Of((isBigEndian ? units.swap16() : units).toString('utf16le'));
  }
  if (rest.length > 0)
    throw new MendlogError('MALFORMED', 'the input ends in the middle of a UTF-16 character');
}

/**
 * Encodes text as UTF-8. A lone surrogate is encoded as in WTF-8, so that its line is reported as invalid instead of
 * being altered.
 */
function utf8Of(text: string): Buffer {
  return Buffer.concat(
    text.split(/(\p{Surrogate})/u).map((part, i) => {
      if (i % 2 === 0) return Buffer.from(part);
      const unit = part.charCodeAt(0);
      return Buffer.of(0xed, 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
    }),
  );
}
