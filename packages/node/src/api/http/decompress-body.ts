/** Decompresses a body of logs, up to a limit. */

import {
  constants,
  createGunzip,
  createInflate,
  createInflateRaw,
  createZstdDecompress,
  gunzipSync,
} from 'node:zlib';
import { compressionOf, MendlogError, messageOf } from '@mendlog/core';
import type { BodyAccount } from '../overload/body-budget.ts';
import { collect, unsupported } from './request-body.ts';

type Encoding = 'gzip' | 'deflate' | 'zstd';

interface DecompressOptions {
  readonly bytesMax: number;
  readonly account: BodyAccount;
}

/**
 * The largest gzip body that is decompressed synchronously. That takes a few milliseconds, and avoids a wait for the
 * shared thread pool.
 */
const INLINE_BYTES_MAX = 1024 * 1024;

/** A zstd window may have 128 MiB, the most that the zstd command decodes by default. */
const ZSTD_OPTIONS = { rejectGarbageAfterEnd: true, params: { [constants.ZSTD_d_windowLogMax]: 27 } };

const FLUSH_MARK = Buffer.of(0, 0, 0xff, 0xff);

export const ENCODINGS_HINT = 'use gzip, deflate, zstd or none';

/**
 * Parses the Content-Encoding header. Returns undefined for no encoding, and for `own`, an encoding that the caller
 * decodes itself. Throws UNSUPPORTED_MEDIA_TYPE.
 */
export function declaredEncoding(header: string | undefined, own: string | undefined): Encoding | undefined {
  const name = header?.toLowerCase() || 'identity';
  if (name === 'identity' || name === own) return undefined;
  if (name === 'x-gzip') return 'gzip';
  if (name === 'gzip' || name === 'deflate' || name === 'zstd') return name;
  throw unsupported(`unsupported content encoding ${name.slice(0, 100)}; ${ENCODINGS_HINT}`);
}

/**
 * Detects gzip or zstd by its magic bytes, because compressed log files are often sent without Content-Encoding.
 * Deflate is not detected, since plain text can start with the same bytes.
 */
export function detectedEncoding(sent: Buffer): Encoding | undefined {
  if (sent[0] === 0x1f && sent[1] === 0x8b) return 'gzip';
  return compressionOf(sent) === 'zstd' ? 'zstd' : undefined;
}

/** Decompresses a body to at most `bytesMax` bytes. Throws BAD_REQUEST, TOO_LARGE, OVERLOADED and UNAVAILABLE. */
export async function decompress(
  sent: Buffer,
  encoding: Encoding,
  options: DecompressOptions,
): Promise<Buffer> {
  try {
    return await inflate(sent, encoding, options);
  } catch (cause) {
    if (cause instanceof MendlogError) throw cause;
    throw new MendlogError('BAD_REQUEST', `the body is not valid ${encoding}: ${messageOf(cause)}`, {
      cause,
    });
  }
}

async function inflate(
  sent: Buffer,
  encoding: Encoding,
  { bytesMax, account }: DecompressOptions,
): Promise<Buffer> {
  const small = encoding === 'gzip' ? await gunzipIfSmall(sent, { bytesMax, account }) : undefined;
  if (small !== undefined) return small;
  const create = encoding === 'gzip' ? createGunzip : hasZlibHeader(sent) ? createInflate : createInflateRaw;
  // Logstash flushes the parts of a large batch after a whole line, and sends them without gzip's trailer.
  const isFlushed = encoding === 'gzip' && FLUSH_MARK.equals(sent.subarray(-FLUSH_MARK.length));
  const chunkSize = 64 * 1024;
  const stream =
    encoding === 'zstd'
      ? createZstdDecompress({ chunkSize, ...ZSTD_OPTIONS })
      : create({ chunkSize, ...(isFlushed && { finishFlush: constants.Z_SYNC_FLUSH }) });
  // A zstd window takes memory as it fills with a copy of the output.
  const copies = encoding === 'zstd' ? 2 : 1;
  try {
    const body = await collect(stream.end(sent), bytesMax, { take: (bytes) => account.take(copies * bytes) });
    if (isFlushed && body.at(-1) !== 0x0a) throw new Error('unexpected end of file');
    // Any records in data that the decoder has ignored would be lost silently.
    if (encoding !== 'gzip' && stream.bytesWritten < sent.length)
      throw new Error('more data follows the end of the stream');
    return body;
  } finally {
    stream.destroy();
  }
}

/** Decompresses a small gzip body synchronously. Returns undefined if it is large, invalid or has several streams. */
async function gunzipIfSmall(
  sent: Buffer,
  { bytesMax, account }: DecompressOptions,
): Promise<Buffer | undefined> {
  // A gzip stream ends with its uncompressed size.
  const bytes = sent.length < 4 ? 0 : sent.readUInt32LE(sent.length - 4);
  if (bytes === 0 || Math.max(sent.length, bytes) > Math.min(bytesMax, INLINE_BYTES_MAX)) return undefined;
  await account.take(bytes);
  try {
    return gunzipSync(sent, { maxOutputLength: bytes });
  } catch {
    return undefined;
  }
}

/** Whether a deflate body starts with a zlib header (RFC 1950). HTTP requires that header, but some senders omit it. */
function hasZlibHeader([method = 0, flags = 0]: Buffer): boolean {
  return (method & 0x0f) === 8 && (method * 256 + flags) % 31 === 0;
}
