/**
 * Decodes a stream of log text as tools save it: gzipped by logrotate, in UTF-16 by Windows, or preceded by
 * the zeros that copytruncate leaves. The first bytes decide, so it also works on a live pipe.
 */
import { isUtf8 } from 'node:buffer';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { codeOf, compressionOf, isUtf16Log, messageOf } from '@mendlog/core';

type Chunks = AsyncIterable<Uint8Array>;

const HEAD_BYTES = 4;
const GZIP = /^1f8b08/;
const UTF32 = /^(fffe0000|0000feff)/;
const ZEROS = /^00000000/;
const LF = 10;

/** Yields the input decompressed and in UTF-8. Throws an error that names the cause if it cannot be decoded. */
export async function* decodedInput(input: Chunks, onZerosSkipped: (count: number) => void): Chunks {
  let source = await peeked(input);
  if (GZIP.test(source.magic)) source = await peeked(gunzipped(source.chunks));
  const compression = GZIP.test(source.magic) ? 'gzip twice' : compressionOf(source.head);
  // The magic number of bzip2 is ordinary text, so input that is valid UTF-8 does not count as compressed.
  if (compression !== undefined && !isUtf8(source.head))
    throw new Error(`it is compressed with ${compression}; decompress it first`);
  if (ZEROS.test(source.magic)) source = await peeked(afterZeros(source.chunks, onZerosSkipped));
  if (UTF32.test(source.magic)) throw new Error('it is UTF-32; convert it to UTF-8 first');
  yield* isUtf16Log(source.head) ? fromUtf16(source.chunks, /^(fe|00)/.test(source.magic)) : source.chunks;
}

/**
 * Reads the first bytes of a stream without consuming them. If the first line is very short, returns without waiting
 * for a second one.
 */
async function peeked(input: Chunks): Promise<{ head: Buffer; magic: string; chunks: Chunks }> {
  const iterator = input[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  const isTooShort = () =>
    head.length < HEAD_BYTES
      ? head.includes(0) || !head.includes(LF)
      : isUtf16Log(head, { isPartial: true }) === undefined;
  while (isTooShort()) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* chunks(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head, magic: head.toString('hex', 0, HEAD_BYTES), chunks: chunks() };
}

async function* gunzipped(input: Chunks): Chunks {
  try {
    // An error of either stream is thrown by the iteration.
    yield* pipeline(input, createGunzip({ chunkSize: 64 * 1024 }), () => {});
  } catch (cause) {
    if (!String(codeOf(cause)).startsWith('Z_')) throw cause;
    throw new Error(`the gzip data is truncated or corrupt (${messageOf(cause)})`, { cause });
  }
}

async function* afterZeros(input: Chunks, onSkipped: (count: number) => void): Chunks {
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

async function* fromUtf16(input: Chunks, isBigEndian: boolean): Chunks {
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
  if (rest.length > 0) throw new Error('it ends in the middle of a UTF-16 character');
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
