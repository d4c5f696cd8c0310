/**
 * Normalizes an export to plain UTF-8. The input may be gzipped, in UTF-16 (as PowerShell redirects output),
 * or start with a byte-order mark.
 */
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { codeOf, compressionOf, MendlogError, messageOf } from '@mendlog/core';

export type Chunks = AsyncIterable<Uint8Array | string> | Iterable<Uint8Array | string>;

const BRACE = 0x7b;
const MARK_UTF8 = [0xef, 0xbb, 0xbf];
/** Leading bytes needed to detect the encoding or compression. */
const MAGIC_BYTES = 4;

interface Encoding {
  /** Magic bytes. */
  readonly begin: readonly number[];
  readonly decoded: (chunks: AsyncIterable<Uint8Array>) => AsyncGenerator<Uint8Array | string>;
}

const TEXTS: readonly Encoding[] = [
  { begin: [0xff, 0xfe], decoded: decoderOf('utf-16le') },
  { begin: [0xfe, 0xff], decoded: decoderOf('utf-16be') },
  { begin: [BRACE, 0], decoded: decoderOf('utf-16le') },
  { begin: [0, BRACE], decoded: decoderOf('utf-16be') },
  { begin: MARK_UTF8, decoded: withoutMark },
];
const ALL: readonly Encoding[] = [...TEXTS, { begin: [0x1f, 0x8b], decoded: unzipped }];

/**
 * Yields the text of an export, decompressed and converted to UTF-8 if necessary. Throws MALFORMED if the input cannot
 * be decoded.
 */
export function exportedText(chunks: Chunks): AsyncGenerator<Uint8Array | string> {
  return decodedAs(ALL, chunks);
}

async function* decodedAs(
  encodings: readonly Encoding[],
  chunks: Chunks,
): AsyncGenerator<Uint8Array | string> {
  const bytes = bytesOf(chunks);
  try {
    const first = await firstBytes(bytes);
    const packing = compressionOf(first);
    if (packing !== undefined)
      throw new MendlogError('MALFORMED', `the export is compressed with ${packing}; decompress it first`);
    const encoding = encodings.find(({ begin }) => begin.every((byte, i) => first[i] === byte));
    const all = joined(first, bytes);
    yield* encoding === undefined ? all : encoding.decoded(all);
  } finally {
    await bytes.return(undefined);
  }
}

async function* bytesOf(chunks: Chunks): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
}

/** Reads at least MAGIC_BYTES, unless the input is shorter. */
async function firstBytes(chunks: AsyncGenerator<Uint8Array>): Promise<Uint8Array> {
  let first = Buffer.alloc(0);
  while (first.length < MAGIC_BYTES) {
    const { done, value } = await chunks.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  return first;
}

async function* joined(first: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  yield* rest;
}

async function* withoutMark(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let from = MARK_UTF8.length;
  for await (const chunk of chunks) {
    yield chunk.subarray(from);
    from = 0;
  }
}

/** Decompresses gzip, then decodes the result, which may itself have a byte-order mark or be in UTF-16. */
async function* unzipped(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array | string> {
  const gunzip = createGunzip();
  // Pipeline errors also surface on the last stream.
  pipeline(chunks, gunzip, () => {});
  try {
    yield* decodedAs(TEXTS, gunzip);
  } catch (cause) {
    if (!String(codeOf(cause)).startsWith('Z_')) throw cause;
    const why = `cannot decompress the gzipped export: ${messageOf(cause)}`;
    throw new MendlogError('MALFORMED', why, { cause });
  }
}

function decoderOf(encoding: 'utf-16le' | 'utf-16be') {
  return async function* decoded(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
    const decoder = new TextDecoder(encoding, { fatal: true });
    try {
      for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
      yield decoder.decode();
    } catch (cause) {
      if (!(cause instanceof TypeError)) throw cause;
      throw new MendlogError('MALFORMED', 'the export starts as UTF-16 but is not valid UTF-16', { cause });
    }
  };
}
