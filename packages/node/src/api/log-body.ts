/** Reads a body of logs: decompresses it, and accounts for its memory and for the caller's rate limit. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createGunzip } from 'node:zlib';
import { compressionOf, isUtf16Log, MendlogError, messageOf, textOf } from '@mendlog/core';
import type { CallContext } from '../calls/call-pipeline.js';
import type { RejectionLog } from '../ingest/rejection-log.js';
import type { BodyAccount } from '../overload/body-budget.js';
import { type BodyLimits, collect, mediaTypeOf, readBody, unsupported } from './request-body.js';

/** What the requests of one process share. */
export interface Intake extends BodyLimits {
  readonly rejections: RejectionLog;
  readonly charge: (caller: CallContext, bytes: number) => void;
}

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly context: CallContext;
  readonly intake: Intake;
}

export interface LogBodyOptions {
  /** Applies before and after decompression. */
  readonly bytesMax: number;
  readonly account: BodyAccount;
  /** A content encoding that the caller decodes. */
  readonly ownEncoding?: string | undefined;
}

export async function withBodyAccount<Result>(
  { intake }: Exchange,
  use: (account: BodyAccount) => Promise<Result>,
): Promise<Result> {
  const account = intake.budget.open();
  try {
    return await use(account);
  } finally {
    account.close();
  }
}

/** Throws BAD_REQUEST, TOO_LARGE, UNSUPPORTED_MEDIA_TYPE and OVERLOADED. */
export async function readLogBody(
  { request, context, intake }: Exchange,
  { bytesMax, account, ownEncoding }: LogBodyOptions,
): Promise<Buffer> {
  if (mediaTypeOf(request).startsWith('multipart/'))
    throw unsupported(
      'multipart bodies are not supported; send the file itself, as with curl --data-binary @FILE',
    );
  const encoding = request.headers['content-encoding']?.toLowerCase() || 'identity';
  const isGzip = encoding === 'gzip' || encoding === 'x-gzip';
  if (!isGzip && encoding !== 'identity' && encoding !== ownEncoding)
    throw unsupported(`unsupported content encoding ${encoding.slice(0, 100)}; use gzip or none`);
  const sent = await readBody(request, bytesMax, account);
  // A compressed log file is often sent without the header.
  const hasGzipMagic = sent[0] === 0x1f && sent[1] === 0x8b;
  if (sent.length === 0 || !(isGzip || hasGzipMagic)) return sent;
  const gunzip = createGunzip({ chunkSize: 64 * 1024 });
  try {
    const body = await collect(gunzip.end(sent), bytesMax, account);
    intake.charge(context, body.length - sent.length);
    return body;
  } catch (cause) {
    if (cause instanceof MendlogError) throw cause;
    throw new MendlogError('BAD_REQUEST', `the body is not valid gzip: ${messageOf(cause)}`, { cause });
  } finally {
    gunzip.destroy();
  }
}

/** Converts UTF-16 to UTF-8 and drops a byte order mark and leading zeros. Throws UNSUPPORTED_MEDIA_TYPE. */
export function asText(sent: Buffer): Buffer {
  const body = withoutHole(sent);
  const compression = compressionOf(body);
  if (compression !== undefined && !isUtf8(body))
    throw unsupported(`the body is compressed with ${compression}; use gzip or none`);
  if (!isUtf16Log(body)) return body.subarray(body.toString('hex', 0, 3) === 'efbbbf' ? 3 : 0);
  // After a byte order mark, an invalid character is damage rather than a sign of another encoding.
  const marked = { fffe: 'utf-16le', feff: 'utf-16be' }[body.toString('hex', 0, 2)];
  const text = marked === undefined ? textOf(body) : new TextDecoder(marked).decode(body);
  return text === undefined ? body : Buffer.from(text);
}

/** Rotation by copytruncate leaves zeros where the earlier lines were. */
function withoutHole(body: Buffer): Buffer {
  let start = 0;
  while (start < body.length && body[start] === 0) start++;
  // Fewer may be part of a character.
  return start < 4 ? body : body.subarray(start);
}
