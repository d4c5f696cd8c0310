/**
 * Reads the JSON object of a request. Refuses what it would have to guess at: other media types, other
 * encodings, bytes that are not UTF-8, anything but an object.
 *
 * A body without a media type, or with one that senders put there by themselves (curl: a form; fetch:
 * text), is taken for JSON. A file in UTF-16, which cannot be anything else, is read as that.
 */
import type { IncomingMessage } from 'node:http';
import { LIMITS, MendlogError, textOf } from '@mendlog/core';
import { duplicateKeyOf } from '../common/json-duplicate-key.js';
import { jsonSyntaxError, TYPED_CHARACTERS_MAX } from '../common/json-syntax-error.js';

const JSON_TYPE = /^application\/(?:[\w.+-]+\+)?json$/;
const TAKEN_FOR_JSON = ['', 'text/plain', 'application/x-www-form-urlencoded'];
const UTF8_NAMES = ['utf-8', 'utf8', 'us-ascii'];

export function hasBody({ headers }: IncomingMessage): boolean {
  return Number(headers['content-length'] ?? 0) !== 0 || headers['transfer-encoding'] !== undefined;
}

/** Undefined where there is no body. Throws BAD_REQUEST, TOO_LARGE and UNSUPPORTED_MEDIA_TYPE. */
export async function readJsonBody(request: IncomingMessage): Promise<Record<string, unknown> | undefined> {
  if (!hasBody(request)) return undefined;
  checkType(request);
  const bytes = await readBody(request);
  if (bytes.length === 0) return undefined;
  const body = parse(bytes);
  if (!isObject(body)) throw new MendlogError('BAD_REQUEST', 'the body is not a JSON object');
  return body;
}

function isObject(json: unknown): json is Record<string, unknown> {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

/** Throws BAD_REQUEST and TOO_LARGE. */
export async function readBody(request: IncomingMessage): Promise<Buffer> {
  if (Number(request.headers['content-length'] ?? 0) > LIMITS.jsonBodyBytesMax) throw tooLarge();
  if (request.readableEnded || request.destroyed) {
    const why =
      'the body was read before it came here: have the handler of the node before parsers of bodies';
    throw new MendlogError('BAD_REQUEST', why);
  }
  // An async iterator over the request would cost more than all the rest of a small call.
  return await new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const take = (chunk: Buffer) => {
      length += chunk.length;
      chunks.push(chunk);
      if (length <= LIMITS.jsonBodyBytesMax) return;
      request.off('data', take);
      reject(tooLarge());
    };
    request.on('data', take);
    let hasEnded = false;
    request.on('end', () => {
      hasEnded = true;
      resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks));
    });
    request.on('error', reject);
    request.on('close', () => {
      if (!hasEnded) reject(new MendlogError('CONNECTION_LOST', 'the request broke off'));
    });
  });
}

function checkType(request: IncomingMessage): void {
  const { headers } = request;
  if (headers['content-type'] === 'application/json' && headers['content-encoding'] === undefined) return;
  const type = ((headers['content-type'] ?? '').toLowerCase().split(';')[0] ?? '').trim();
  if (!JSON_TYPE.test(type) && !TAKEN_FOR_JSON.includes(type))
    throw unsupported(`a body is application/json, not ${type.slice(0, 100)}`);
  checkEncoding(request);
}

/** Throws UNSUPPORTED_MEDIA_TYPE where the bytes are not plain UTF-8. */
export function checkEncoding({ headers }: IncomingMessage): void {
  const [, ...parameters] = (headers['content-type'] ?? '').toLowerCase().split(/\s*;\s*/);
  const charset = parameters.find((parameter) => parameter.startsWith('charset='))?.slice('charset='.length);
  if (charset !== undefined && !UTF8_NAMES.includes(charset.replaceAll('"', '').trim()))
    throw unsupported(`a body is UTF-8, not ${charset.slice(0, 100)}`);
  const encoding = headers['content-encoding'] ?? 'identity';
  if (encoding.toLowerCase() !== 'identity')
    throw unsupported(`a body is sent as it is, not encoded as ${encoding.slice(0, 100)}`);
}

/** Wrong bytes must not be stored as the characters that stand for them. Throws BAD_REQUEST. */
export function textOfBody(bytes: Buffer): string {
  const text = textOf(bytes);
  if (text !== undefined) return text;
  throw new MendlogError(
    'BAD_REQUEST',
    'the body is not UTF-8: save text with that encoding, and send other bytes as messageBase64',
  );
}

function parse(bytes: Buffer): unknown {
  const text = textOfBody(bytes);
  const body = parsed(text);
  const repeated = text.length > TYPED_CHARACTERS_MAX ? undefined : duplicateKeyOf(text);
  if (repeated !== undefined)
    throw new MendlogError('BAD_REQUEST', `${repeated.slice(0, 100)} stands twice in the body: say it once`);
  return body;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const why = jsonSyntaxError(text);
    throw new MendlogError('BAD_REQUEST', `the body is not JSON${why === undefined ? '' : `: ${why}`}`, {
      cause,
    });
  }
}

function tooLarge(): MendlogError {
  return new MendlogError('TOO_LARGE', `a body is limited to ${LIMITS.jsonBodyBytesMax} bytes`);
}

function unsupported(message: string): MendlogError {
  return new MendlogError('UNSUPPORTED_MEDIA_TYPE', message);
}
