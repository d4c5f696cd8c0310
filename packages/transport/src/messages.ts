/**
 * The wire messages. Each is one WebSocket message, encoded as MessagePack. The caller sends
 *
 *   call       [id, type, path, input, timeoutMs]     type: 0 query, 1 mutation; may be followed by a
 *                                                     traceparent, or by that or null and then sentMs
 *   subscribe  [id, 2, path, input, creditBytes]
 *   cancel     [id, 3]                                the caller no longer wants the response or items
 *   credit     [id, 4, creditBytes]                   allows this many more bytes of items
 *
 * and the server
 *
 *   answer     [id, 0, data]
 *   refusal    [id, 1, { code, message, details }]    an error; can also end a subscription at any time
 *   item       [id, 2, data]
 *   end        [id, 3]                                a subscription has no more items
 *
 * The handshake negotiates the protocol version (protocol.ts) and carries the server's in-flight limits for
 * the connection (connection-limits.ts).
 */

import { type ErrorShape, isErrorCode, MendlogError, noteReceived } from '@mendlog/core';
import { Packr, Unpackr } from 'msgpackr';
import { isTraceparent } from './tracing.ts';

export interface CallMessage {
  readonly id: number;
  readonly type: 'query' | 'mutation';
  readonly path: string;
  readonly input: unknown;
  readonly timeoutMs: number;
  /** The parent span, in W3C Trace Context format. */
  readonly traceparent?: string | undefined;
  /** When the call was sent, on the server's clock (deadlines.ts). */
  readonly sentMs?: number | undefined;
}

export interface SubscribeMessage {
  readonly id: number;
  readonly type: 'subscription';
  readonly path: string;
  readonly input: unknown;
  readonly creditBytes: number;
}

interface CancelMessage {
  readonly id: number;
  readonly type: 'cancel';
}

interface CreditMessage {
  readonly id: number;
  readonly type: 'credit';
  readonly creditBytes: number;
}

export type RequestMessage = CallMessage | SubscribeMessage | CancelMessage | CreditMessage;

export type ResponseMessage =
  | { readonly id: number; readonly type: 'answer' | 'item'; readonly data: unknown }
  | { readonly id: number; readonly type: 'refusal'; readonly error: ErrorShape }
  | { readonly id: number; readonly type: 'end' };

/** Credit charged per item on top of its message size, because small items take memory too. */
export const ITEM_OVERHEAD_BYTES = 64;

const QUERY = 0;
const MUTATION = 1;
const SUBSCRIBE = 2;
const CANCEL = 3;
const CREDIT = 4;

const ANSWER = 0;
const REFUSAL = 1;
const ITEM = 2;
const END = 3;

// Plain MessagePack without the record extension, so untrusted input cannot define decoder structures.
const packr = new Packr({ useRecords: false, mapsAsObjects: true });
/** msgpackr renames this key in an object, but keeps it in a Map. A log record may have such a field. */
const PROTO_KEY = Buffer.from(packr.pack('__proto__'));
const mapUnpackr = new Unpackr({ useRecords: false, mapsAsObjects: false });

/** The data of an answer that is already in MessagePack. */
export class Encoded {
  readonly parts: readonly Uint8Array[];

  constructor(parts: readonly Uint8Array[]) {
    this.parts = parts;
  }
}

export function encodeValue(value: unknown): Uint8Array {
  return packr.pack(value);
}

export function decodeValue(bytes: Uint8Array): unknown {
  return asBuffer(bytes).includes(PROTO_KEY) ? withObjects(mapUnpackr.unpack(bytes)) : packr.unpack(bytes);
}

export function encodeRequest(message: RequestMessage): Uint8Array {
  const { id } = message;
  switch (message.type) {
    case 'cancel':
      return packr.pack([id, CANCEL]);
    case 'credit':
      return packr.pack([id, CREDIT, message.creditBytes]);
    case 'subscription':
      return packr.pack([id, SUBSCRIBE, message.path, message.input, message.creditBytes]);
    default:
      return packr.pack([
        id,
        message.type === 'query' ? QUERY : MUTATION,
        message.path,
        message.input,
        message.timeoutMs,
        ...optionalFieldsOf(message),
      ]);
  }
}

function optionalFieldsOf({ traceparent, sentMs }: CallMessage): unknown[] {
  if (sentMs !== undefined) return [traceparent ?? null, sentMs];
  return traceparent === undefined ? [] : [traceparent];
}

export function encodeResponse(message: ResponseMessage): Uint8Array {
  switch (message.type) {
    case 'answer':
      if (!(message.data instanceof Encoded)) return packr.pack([message.id, ANSWER, message.data]);
      return Buffer.concat([packr.pack([message.id, ANSWER, null]).subarray(0, -1), ...message.data.parts]);
    case 'refusal':
      return packr.pack([message.id, REFUSAL, message.error]);
    case 'item':
      return packr.pack([message.id, ITEM, message.data]);
    case 'end':
      return packr.pack([message.id, END]);
  }
}

/** Decodes a caller's message. Throws MALFORMED if it is invalid. */
export function decodeRequest(bytes: Uint8Array): RequestMessage {
  noteReceived(bytes);
  const { id, fields } = unpack(bytes);
  const [, kind, path, input, amount] = fields;
  if (typeof path === 'string' && isPositive(amount)) {
    const type = kind === QUERY ? 'query' : 'mutation';
    if (kind === QUERY || kind === MUTATION)
      return withOptionalFields({ id, type, path, input, timeoutMs: amount }, fields);
    if (kind === SUBSCRIBE && fields.length === 5)
      return { id, type: 'subscription', path, input, creditBytes: amount };
  }
  if (fields.length === 2 && kind === CANCEL) return { id, type: 'cancel' };
  const creditBytes = fields[2];
  if (fields.length === 3 && kind === CREDIT && isPositive(creditBytes))
    return { id, type: 'credit', creditBytes };
  throw new MendlogError('MALFORMED', 'a message is not a valid request');
}

function withOptionalFields(call: CallMessage, fields: readonly unknown[]): CallMessage {
  const { length, 5: traceparent, 6: sentMs } = fields;
  if (length === 5) return call;
  if (length === 6 && isTraceparent(traceparent)) return Object.assign(call, { traceparent });
  if (length === 7 && typeof sentMs === 'number' && Number.isSafeInteger(sentMs)) {
    if (traceparent === null) return Object.assign(call, { sentMs });
    if (isTraceparent(traceparent)) return Object.assign(call, { sentMs, traceparent });
  }
  throw new MendlogError('MALFORMED', 'a message is not a valid request');
}

/** Decodes a server's message. Throws MALFORMED if it is invalid. */
export function decodeResponse(bytes: Uint8Array): ResponseMessage {
  const { id, fields } = unpack(bytes, true);
  const [, kind, body] = fields;
  if (fields.length === 3 && kind === ANSWER) return { id, type: 'answer', data: body };
  if (fields.length === 3 && kind === REFUSAL && isErrorShape(body))
    return { id, type: 'refusal', error: body };
  if (fields.length === 3 && kind === ITEM) return { id, type: 'item', data: body };
  if (fields.length === 2 && kind === END) return { id, type: 'end' };
  throw new MendlogError('MALFORMED', 'a message is not a valid response');
}

function unpack(bytes: Uint8Array, keepsProtoKey = false): { id: number; fields: readonly unknown[] } {
  let message: unknown;
  try {
    message = keepsProtoKey ? decodeValue(bytes) : packr.unpack(bytes);
  } catch (cause) {
    throw new MendlogError('MALFORMED', 'a message is not MessagePack', { cause });
  }
  if (!Array.isArray(message)) throw new MendlogError('MALFORMED', 'a message is not an array');
  const id: unknown = message[0];
  if (typeof id !== 'number' || !Number.isSafeInteger(id))
    throw new MendlogError('MALFORMED', 'a message does not begin with an id');
  return { id, fields: message };
}

/** Turns each Map into an object, in which `__proto__` is an ordinary property. */
function withObjects(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withObjects);
  if (!(value instanceof Map)) return value;
  return Object.fromEntries(Array.from(value, ([key, part]) => [key, withObjects(part)]));
}

function isPositive(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value) && value > 0;
}

function isErrorShape(body: unknown): body is ErrorShape {
  const { code, message } = Object(body);
  return isErrorCode(code) && typeof message === 'string';
}

/**
 * The number of bytes that follow each of the type markers 0xc4 to 0xdf. A negative entry, -n, means that an n-byte
 * length follows, and then that many bytes.
 */
const FOLLOWING = [
  -1, -2, -4, -1, -2, -4, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, -1, -2, -4, 2, 4, 2, 4,
];

/** Counts the values of a MessagePack message without decoding it. Strings and byte arrays are skipped. */
export function hasMoreValuesThan(message: Uint8Array, valuesMax: number): boolean {
  if (message.length <= valuesMax) return false;
  let values = 0;
  for (let at = 0; at < message.length; at += encodedBytes(message, at))
    if (++values > valuesMax) return true;
  return false;
}

/**
 * Returns the encoded size of the value at an offset. For an array or map, this is the size of its header, because the
 * items follow as values of their own.
 */
export function encodedBytes(message: Uint8Array, at: number): number {
  const marker = message[at] ?? 0;
  if (marker >= 0xa0 && marker <= 0xbf) return 1 + (marker & 0x1f);
  const following = FOLLOWING[marker - 0xc4] ?? 0;
  if (following >= 0) return 1 + following;
  let length = 0;
  for (let i = 1; i <= -following; i++) length = length * 256 + (message[at + i] ?? 0);
  const isExtension = marker >= 0xc7 && marker <= 0xc9;
  return 1 - following + Number(isExtension) + length;
}

/** Returns a Buffer view of the same bytes, without copying. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
