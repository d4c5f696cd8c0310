/** Reads a body of logs: decompresses it, and accounts for its memory and for the caller's rate limit. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { compressionOf, encodingOf } from '@mendlog/core';
import type { CallContext } from '../calls/call-pipeline.ts';
import type { BodyAccount } from '../overload/body-budget.ts';
import { declaredEncoding, decompress, detectedEncoding, ENCODINGS_HINT } from './decompress-body.ts';
import { type BodyLimits, mediaTypeOf, readBody, unsupported } from './request-body.ts';

/** The state for reading request bodies that all requests of one process share. */
export interface Intake extends BodyLimits {
  readonly charge: (caller: CallContext, bytes: number) => void;
}

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly context: CallContext;
  readonly intake: Intake;
  /**
   * Returns the context for a response that is sent in parts, and holds each only until it has left the process. A
   * shutdown does not wait for an `endless` one.
   */
  readonly streamed: (length: 'finite' | 'endless') => CallContext;
}

export interface LogBodyOptions {
  /** The size limit of the body, both before and after decompression. */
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

/** Reads a request body and decompresses it. Throws BAD_REQUEST, TOO_LARGE, UNSUPPORTED_MEDIA_TYPE and OVERLOADED. */
export async function readLogBody(
  { request, context, intake }: Exchange,
  { bytesMax, account, ownEncoding }: LogBodyOptions,
): Promise<Buffer> {
  if (mediaTypeOf(request).startsWith('multipart/'))
    throw unsupported(
      'multipart bodies are not supported; send the file itself, as with curl --data-binary @FILE',
    );
  const declared = declaredEncoding(request.headers['content-encoding'], ownEncoding);
  const sent = await readBody(request, bytesMax, account);
  const encoding = declared ?? detectedEncoding(sent);
  if (sent.length === 0 || encoding === undefined) return sent;
  const body = await decompress(sent, encoding, { bytesMax, account });
  intake.charge(context, body.length - sent.length);
  return body;
}

/** Converts to UTF-8 as a byte-order mark says, and drops it and leading zeros. Throws UNSUPPORTED_MEDIA_TYPE. */
export function asText(sent: Buffer): Buffer {
  const body = withoutHole(sent);
  const compression = compressionOf(body);
  if (compression !== undefined && !isUtf8(body))
    throw unsupported(`the body is compressed with ${compression}; ${ENCODINGS_HINT}`);
  const encoding = encodingOf(body);
  if (encoding !== 'utf-8') return Buffer.from(new TextDecoder(encoding).decode(body));
  return body.subarray(body.toString('hex', 0, 3) === 'efbbbf' ? 3 : 0);
}

/** Drops the leading zero bytes that log rotation by copytruncate leaves in place of the earlier lines. */
function withoutHole(body: Buffer): Buffer {
  let start = 0;
  while (start < body.length && body[start] === 0) start++;
  // Fewer than four zero bytes may be part of a character in a wide encoding, such as UTF-16.
  return start < 4 ? body : body.subarray(start);
}
