/** Reads the bytes of a request body, up to a limit. */
import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { LIMITS, MendlogError } from '@mendlog/core';
import type { BodyAccount, BodyBudget } from '../overload/body-budget.ts';

/**
 * The number of chunks after which they are merged into one, because tiny chunks take far more memory than their bytes.
 */
const CHUNKS_MERGED = 256;

/**
 * The first bytes of a JSON body, which are exempt from the body budget, so that administrative calls and small writes
 * do not wait behind uploads.
 */
const UNCHARGED_JSON_BYTES = 64 * 1024;

/** Returns the media type in lower case, without parameters. Empty if there is none. */
export function mediaTypeOf({ headers }: IncomingMessage): string {
  const type = headers['content-type'] ?? '';
  return type === 'application/json' ? type : (type.toLowerCase().split(';')[0] ?? '').trim();
}

/**
 * Returns a small body that has arrived in full, as most have by the time their call is admitted. It needs neither
 * stream listeners nor an account. Returns undefined for any other body.
 */
function arrivedBody(request: IncomingMessage): Buffer | undefined {
  const length = request.readableLength;
  if (length === 0 || length > UNCHARGED_JSON_BYTES || request.readableEncoding !== null) return undefined;
  if (length !== Number(request.headers['content-length']) || request.destroyed) return undefined;
  // Without a length, read() returns only the first chunk.
  const bytes: Buffer = request.read(length);
  // Lets the request end and close.
  request.resume();
  return bytes;
}

/** Reads a whole request body, and charges it to the account. Throws BAD_REQUEST, TOO_LARGE and OVERLOADED. */
export async function readBody(
  request: IncomingMessage,
  bytesMax: number,
  account: Pick<BodyAccount, 'take'>,
): Promise<Buffer> {
  if (Number(request.headers['content-length'] ?? 0) > bytesMax) throw tooLarge(bytesMax);
  if (request.readableEnded || request.destroyed) throw bodyConsumed();
  return await collect(request, bytesMax, account);
}

/**
 * Reads the body of a JSON call. Omit `limits` if admission control has already charged its declared length. Throws
 * like readBody().
 */
export function readJsonBytes(request: IncomingMessage, limits?: BodyLimits): Buffer | Promise<Buffer> {
  const arrived = arrivedBody(request);
  if (arrived !== undefined) return arrived;
  if (limits === undefined) return readBody(request, LIMITS.jsonBodyBytesMax, { take: () => undefined });
  return withJsonAccount(limits, (bytesMax, account) => readBody(request, bytesMax, account));
}

export interface BodyLimits {
  readonly budget: BodyBudget;
  /** Waits for an event-loop iteration in which no other waiting body is decoded. */
  readonly nextSlice: () => Promise<void>;
}

/**
 * Reads a JSON body with `read`, and charges it to the body budget until it can be parsed. From then on, admission
 * control accounts for its call. Large bodies are parsed one per event-loop iteration, or the first one's write could
 * time out while the others are parsed.
 */
export async function withJsonAccount(
  { budget, nextSlice }: BodyLimits,
  read: (bytesMax: number, account: Pick<BodyAccount, 'take'>) => Promise<Buffer>,
): Promise<Buffer> {
  let account: BodyAccount | undefined;
  let length = 0;
  const take = (bytes: number) => {
    length += bytes;
    if (length <= UNCHARGED_JSON_BYTES) return undefined;
    account ??= budget.open();
    return account.take(bytes);
  };
  try {
    const body = await read(LIMITS.jsonBodyBytesMax, { take });
    if (account !== undefined) await nextSlice();
    return body;
  } finally {
    account?.close();
  }
}

/**
 * Reads a stream into one buffer, and pauses it while the account waits for memory. It uses event listeners, because an
 * async iterator would cost more than the rest of a small call.
 */
export function collect(
  stream: Readable,
  bytesMax: number,
  account: Pick<BodyAccount, 'take'>,
): Promise<Buffer> {
  // An application that mounts the node may have set an encoding, which replaces the bytes with strings.
  if (stream.readableEncoding !== null) return Promise.reject(bodyConsumed());
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    let count = 0;
    let waiting: Promise<unknown> | undefined;
    const fail = (error: unknown) => {
      stream.off('data', onData);
      chunks.length = 0;
      reject(error);
    };
    const onData = (chunk: Buffer) => {
      length += chunk.length;
      if (length > bytesMax) return fail(tooLarge(bytesMax));
      chunks.push(chunk);
      if (++count % CHUNKS_MERGED === 0) chunks.push(Buffer.concat(chunks.splice(-CHUNKS_MERGED)));
      waiting = account.take(chunk.length)?.then(() => stream.resume(), fail);
      if (waiting !== undefined) stream.pause();
    };
    // The listeners live as long as the stream, so they must not keep the chunks.
    const finish = () =>
      resolve(chunks.length === 1 ? (chunks.pop() as Buffer) : Buffer.concat(chunks.splice(0)));
    // A listener alone does not resume a request that the application has paused.
    stream.on('data', onData).resume();
    stream.on('end', () => (waiting === undefined ? finish() : waiting.then(finish)));
    const abort = () => {
      if (!stream.readableEnded) fail(new MendlogError('CONNECTION_LOST', 'the request was aborted'));
    };
    stream.on('error', fail);
    stream.on('close', abort);
  });
}

export function bodyConsumed(): MendlogError {
  const reason = 'the request body was already consumed; mount the node handler before any body parser';
  return new MendlogError('BAD_REQUEST', reason);
}

function tooLarge(bytesMax: number): MendlogError {
  return new MendlogError(
    'TOO_LARGE',
    `the body exceeds the limit of ${bytesMax} bytes; send smaller batches`,
  );
}

export function unsupported(message: string): MendlogError {
  return new MendlogError('UNSUPPORTED_MEDIA_TYPE', message);
}
