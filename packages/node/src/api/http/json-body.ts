/**
 * Reads a request body as a JSON object. Rejects other media types and encodings, invalid UTF-8 and
 * non-object values rather than guessing.
 *
 * A body with no media type, or with a client's default type (form data for curl, text for fetch), is treated
 * as JSON. A body with the byte-order mark of UTF-16 is decoded as such.
 */
import type { IncomingMessage } from 'node:http';
import { MendlogError, textOf } from '@mendlog/core';
import { isObject } from '../../common/is-object.ts';
import {
  duplicateKeyOf,
  jsonSyntaxError,
  mayRepeatKey,
  TYPED_CHARACTERS_MAX,
} from '../../common/json-problems.ts';
import { type BodyLimits, mediaTypeOf, readJsonBytes, unsupported } from './request-body.ts';

const JSON_TYPE = /^application\/(?:[\w.+-]+\+)?json$/;
const TREATED_AS_JSON = ['', 'text/plain', 'application/x-www-form-urlencoded'];
const UTF8_NAMES = ['utf-8', 'utf8', 'us-ascii'];

export function hasBody({ headers }: IncomingMessage): boolean {
  return Number(headers['content-length'] ?? 0) !== 0 || headers['transfer-encoding'] !== undefined;
}

/**
 * Reads the body as a JSON object, or returns undefined if there is no body. Throws BAD_REQUEST, TOO_LARGE,
 * UNSUPPORTED_MEDIA_TYPE and OVERLOADED.
 */
export async function readJsonBody(
  request: IncomingMessage,
  limits: BodyLimits,
): Promise<Record<string, unknown> | undefined> {
  if (!hasBody(request)) return undefined;
  checkType(request);
  const bytes = await readJsonBytes(request, limits);
  if (bytes.length === 0) return undefined;
  const body = parse(bytes);
  if (!isObject(body)) throw new MendlogError('BAD_REQUEST', 'the body is not a JSON object');
  return body;
}

function checkType(request: IncomingMessage): void {
  const { headers } = request;
  if (headers['content-type'] === 'application/json' && headers['content-encoding'] === undefined) return;
  const type = mediaTypeOf(request);
  if (!JSON_TYPE.test(type) && !TREATED_AS_JSON.includes(type))
    throw unsupported(`the body must be application/json, not ${type.slice(0, 100)}`);
  checkEncoding(request);
}

/** Throws UNSUPPORTED_MEDIA_TYPE unless the headers describe uncompressed UTF-8. */
function checkEncoding({ headers }: IncomingMessage): void {
  const [, ...parameters] = (headers['content-type'] ?? '').toLowerCase().split(/\s*;\s*/);
  const charset = parameters.find((parameter) => parameter.startsWith('charset='))?.slice('charset='.length);
  if (charset !== undefined && !UTF8_NAMES.includes(charset.replaceAll('"', '').trim()))
    throw unsupported(`the body must be UTF-8, not ${charset.slice(0, 100)}`);
  const encoding = headers['content-encoding'] ?? 'identity';
  if (encoding.toLowerCase() !== 'identity')
    throw unsupported(`unsupported content encoding ${encoding.slice(0, 100)}; send the body uncompressed`);
}

/**
 * Decodes the body as text. Throws BAD_REQUEST on invalid bytes, so that they are never stored as replacement
 * characters.
 */
function textOfBody(bytes: Buffer): string {
  const text = textOf(bytes);
  if (text !== undefined) return text;
  throw new MendlogError(
    'BAD_REQUEST',
    'the body is not UTF-8: encode text as UTF-8, and send binary data as messageBase64',
  );
}

function parse(bytes: Buffer): unknown {
  const text = textOfBody(bytes);
  const body = parsed(text);
  const repeated =
    text.length <= TYPED_CHARACTERS_MAX && mayRepeatKey(text, body) ? duplicateKeyOf(text) : undefined;
  if (repeated !== undefined)
    throw new MendlogError('BAD_REQUEST', `duplicate key ${repeated.slice(0, 100)} in the body`);
  return body;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const reason = jsonSyntaxError(text);
    const message = reason === undefined ? 'the body is not JSON' : `the body is not JSON: ${reason}`;
    throw new MendlogError('BAD_REQUEST', message, { cause });
  }
}
