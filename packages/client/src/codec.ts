/** Converts values to and from bytes. The default is JSON; see also `textCodec` and `bytesCodec`. */
import { isDeepStrictEqual, types } from 'node:util';
import {
  changedAgain,
  checkSchema,
  expectAllFields,
  jsonTextOf,
  MendlogError,
  parseExactJson,
  parseGiven,
  parseStored,
  type Schema,
} from '@mendlog/core';

export type { Schema, SchemaWithInput } from '@mendlog/core';

/** Converts a partition's values to and from the bytes that are stored. */
export interface Codec<T, Input = T> {
  /** Returns the bytes to store. The client copies the result, so the codec may reuse its buffer. */
  encode(value: Input): Uint8Array;
  /** Returns the value of stored bytes. Throws if they are invalid. */
  decode(bytes: Uint8Array): T;
}

const LONE_SURROGATE = /\p{Surrogate}/u;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Maps the `encode` of each built-in text-based codec to its value-to-string function. */
const stringifiers = new WeakMap<object, { textOf(value: unknown): string }>();

function asUtf8<T>(textOf: (value: T) => string): Codec<T>['encode'] {
  const encode = (value: T) => encoder.encode(textOf(value));
  stringifiers.set(encode, { textOf });
  return encode;
}

/**
 * Like `codec.encode()`, but text is encoded into Node's buffer pool, which saves an allocation per value. Other
 * bytes may still belong to the application: copy them before returning to it.
 */
export function encodeBorrowed<T>(codec: Codec<unknown, T>, value: T): Uint8Array {
  const stringifier = stringifiers.get(codec.encode);
  if (stringifier !== undefined) return Buffer.from(stringifier.textOf(value));
  const bytes = codec.encode(value);
  if (!types.isUint8Array(bytes)) throw new TypeError('encode() must return a Uint8Array');
  return bytes;
}

/** Maps a `decode` that may lose part of a value, through JSON or a schema, to one that throws or keeps all of it. */
const exactDecoders = new WeakMap<object, (bytes: Uint8Array) => unknown>();

/**
 * JSON codec. A write is rejected if the value would not read back the same, as with a Map or NaN. With a schema, values
 * are parsed on both write and read, which also rejects a Date under `z.date()`, or a number that the schema multiplies.
 */
export function jsonCodec<T>(schema?: Schema<T>): Codec<T> {
  if (schema !== undefined) checkSchema(schema);
  const encode = asUtf8((value: T) => jsonTextOf(value, schema));
  const decode = (bytes: Uint8Array): T => {
    const value = JSON.parse(decoder.decode(bytes));
    return schema === undefined ? value : schema.parse(value);
  };
  exactDecoders.set(decode, (bytes) => parseExactJson(decoder.decode(bytes)));
  return { encode, decode };
}

/** Returns a codec that parses values before `codec` encodes them, and after it decodes them. */
function withSchema<T>(codec: Codec<T>, schema: Schema<T>): Codec<T> {
  checkSchema(schema);
  const encode = (value: T): Uint8Array => {
    const parsed = parseGiven(schema, value);
    const bytes = Buffer.from(encodeBorrowed(codec, parsed));
    if (typeof codec.decode !== 'function') return bytes;
    const stored = codec.decode(Buffer.from(bytes));
    const read = parseStored(schema, stored, 'codec');
    // A codec may lose a type that the schema restores, and may encode one value differently each time.
    const isSame = isDeepStrictEqual(read, stored) || isDeepStrictEqual(read, parsed);
    if (isSame || bytes.equals(encodeBorrowed(codec, read))) return bytes;
    throw changedAgain();
  };
  const decode = (bytes: Uint8Array): T => parseGiven(schema, codec.decode(bytes));
  exactDecoders.set(decode, exactDecoders.get(codec.decode) ?? ((bytes) => codec.decode(bytes)));
  return { encode, decode };
}

/** Returns a codec for values that are written back. Its `decode` throws if that would round a number or drop a field. */
export function forRewriting<T, Input>(codec: Codec<T, Input>): Codec<T, Input> {
  const decodeExactly = exactDecoders.get(codec.decode);
  if (decodeExactly === undefined) return codec;
  const decode = (bytes: Uint8Array): T => {
    const stored = decodeExactly(bytes);
    const value = codec.decode(bytes);
    expectAllFields(stored, value);
    return value;
  };
  return { ...codec, decode };
}

/** Returns the codec that a partition's options ask for. Throws BAD_REQUEST if the codec or the schema is unusable. */
export function codecOf<T>({
  codec,
  schema,
}: {
  readonly codec?: Codec<T> | undefined;
  readonly schema?: Schema<T> | undefined;
}): Codec<T> {
  if (codec === undefined || codec === null) return jsonCodec(schema);
  // A program that only writes, or only reads, may omit the other method.
  if (typeof codec.encode === 'function' || typeof codec.decode === 'function')
    return schema === undefined ? codec : withSchema(codec, schema);
  throw new MendlogError(
    'BAD_REQUEST',
    'codec has no encode() and decode() methods: pass textCodec, bytesCodec, jsonCodec() or an object with both',
  );
}

/** UTF-8 text. Decoding bytes that are not UTF-8 throws a `TypeError`. */
export const textCodec: Codec<string> = {
  encode: asUtf8((value) => {
    if (typeof value !== 'string') throw new TypeError(`expected text, not ${typeof value}`);
    if (LONE_SURROGATE.test(value))
      throw new TypeError('the text has half of a character (a lone surrogate)');
    return value;
  }),
  decode: (bytes) => decoder.decode(bytes),
};

/** Raw bytes, passed through unchanged. */
export const bytesCodec: Codec<Uint8Array> = {
  encode(value) {
    if (!types.isUint8Array(value)) throw new TypeError(`expected a Uint8Array, not ${typeof value}`);
    return value;
  },
  decode: (bytes) => bytes,
};
