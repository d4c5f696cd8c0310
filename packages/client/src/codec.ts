/** Converts values to and from bytes. The default is JSON; see also `textCodec` and `bytesCodec`. */
import { isDeepStrictEqual, types } from 'node:util';
import { exactJson, MendlogError, parseExactJson } from '@mendlog/core';
import { schemaIssues } from './schema-issues.ts';

/** Converts a partition's values to and from the bytes that are stored. */
export interface Codec<T, Input = T> {
  /** Returns the bytes to store. The client copies the result, so the codec may reuse its buffer. */
  encode(value: Input): Uint8Array;
  /** Returns the value of stored bytes. Throws if they are invalid. */
  decode(bytes: Uint8Array): T;
}

/** Validates a value and returns it typed. A zod schema fits this interface. */
export interface Schema<T> {
  /** Returns the value if it is valid, and throws otherwise. */
  parse(value: unknown): T;
}

/** A schema that also declares the type that it accepts, as zod and other Standard Schema libraries do. */
export interface SchemaWithInput<T, Input> extends Schema<T> {
  /** The Standard Schema property, from which the input type is inferred. It is not read at run time. */
  readonly '~standard': { readonly types?: { readonly input: Input } | undefined };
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

/** The `decode` of each JSON codec. */
const jsonDecoders = new WeakSet<object>();

/**
 * JSON codec. A write is rejected if the value would not read back the same, as with a Map or NaN. With a schema, values
 * are parsed on both write and read, which also rejects a Date under `z.date()`, or a number that the schema multiplies.
 */
export function jsonCodec<T>(schema?: Schema<T>): Codec<T> {
  if (schema !== undefined && typeof schema?.parse !== 'function')
    throw new MendlogError(
      'BAD_REQUEST',
      'schema has no parse() method: pass a zod schema, or { parse } with a function that returns the value or throws',
    );
  const encode = asUtf8((value: T) => {
    if (schema === undefined) return exactJson(value);
    const parsed = schema.parse(value);
    if (types.isPromise(parsed))
      throw new TypeError('the schema returned a promise; parse() must be synchronous');
    const text = exactJson(parsed);
    if (!isSameJson(text, JSON.stringify(parseStored(schema, text))))
      throw new TypeError(
        'the schema changes the value again when it is read; transform it before the write, or use a codec',
      );
    return text;
  });
  const decode = (bytes: Uint8Array): T => {
    const value = JSON.parse(decoder.decode(bytes));
    return schema === undefined ? value : schema.parse(value);
  };
  jsonDecoders.add(decode);
  return { encode, decode };
}

/** Returns a codec for values that are written back. Its `decode` throws if that would round a number or drop a field. */
export function forRewriting<T, Input>(codec: Codec<T, Input>): Codec<T, Input> {
  if (!jsonDecoders.has(codec.decode)) return codec;
  const decode = (bytes: Uint8Array): T => {
    const stored = parseExactJson(decoder.decode(bytes));
    const value = codec.decode(bytes);
    const field = droppedField(stored, value);
    if (field === undefined) return value;
    throw new TypeError(
      `the schema drops the stored field ${field}; keep unknown fields, as z.looseObject() does, or replace the value with put()`,
    );
  };
  return { ...codec, decode };
}

/** Returns the path of a field of stored JSON that the schema's result lacks. */
function droppedField(stored: unknown, parsed: unknown): string | undefined {
  if (typeof stored !== 'object' || typeof parsed !== 'object' || !stored || !parsed) return undefined;
  for (const [name, value] of Object.entries(stored)) {
    if (!Object.hasOwn(parsed, name)) return name;
    const below = droppedField(value, Reflect.get(parsed, name));
    if (below !== undefined) return `${name}.${below}`;
  }
  return undefined;
}

/** Returns the codec that a partition's options ask for. Throws BAD_REQUEST if the codec or the schema is unusable. */
export function codecOf<T>({
  codec,
  schema,
}: {
  readonly codec?: Codec<T> | undefined;
  readonly schema?: Schema<T> | undefined;
}): Codec<T> {
  const chosen = codec ?? jsonCodec(schema);
  // A program that only writes, or only reads, may omit the other method.
  if (typeof chosen.encode === 'function' || typeof chosen.decode === 'function') return chosen;
  throw new MendlogError(
    'BAD_REQUEST',
    'codec has no encode() and decode() methods: pass textCodec, bytesCodec, jsonCodec() or an object with both',
  );
}

/** Whether two JSON texts hold the same value, ignoring the order of keys. */
function isSameJson(text: string, other: string | undefined): boolean {
  return text === other || (other !== undefined && isDeepStrictEqual(JSON.parse(text), JSON.parse(other)));
}

function parseStored<T>(schema: Schema<T>, text: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    const issues = schemaIssues(cause);
    throw new TypeError(
      `the value does not match the schema after a JSON round trip${issues ? ` (${issues})` : ''}`,
      { cause },
    );
  }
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
