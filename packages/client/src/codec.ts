/** How values become bytes and back. JSON is the default; text and bytes are there for logs. */

export interface Codec<T> {
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

/** Anything that checks a value and returns it typed: a zod schema is one. */
export interface Schema<T> {
  parse(value: unknown): T;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** By the `encode` of our own codecs: what makes the text that it encodes. */
const textMakers = new WeakMap<object, { textOf(value: unknown): string }>();

function asUtf8<T>(textOf: (value: T) => string): Codec<T>['encode'] {
  const encode = (value: T) => encoder.encode(textOf(value));
  textMakers.set(encode, { textOf });
  return encode;
}

/**
 * As `codec.encode()`, for bytes that the app never sees: they may lie in the pool of Node.js. A buffer of its own for each
 * value would be a quarter of what a write costs the client.
 */
export function encodePooled<T>(codec: Codec<T>, value: T): Uint8Array {
  const maker = textMakers.get(codec.encode);
  return maker === undefined ? codec.encode(value) : Buffer.from(maker.textOf(value));
}

/**
 * JSON; with a schema, values are checked on the way in and on the way out. One whose JSON the schema could not read again,
 * such as a Date under `z.date()`, is refused on the way in.
 */
export function jsonCodec<T>(schema?: Schema<T>): Codec<T> {
  return {
    encode: asUtf8((value) => {
      const text = JSON.stringify(schema === undefined ? value : schema.parse(value));
      if (text === undefined) throw new TypeError('the value has no JSON form');
      if (schema !== undefined) checkReadable(schema, text);
      return text;
    }),
    decode(bytes) {
      const value = JSON.parse(decoder.decode(bytes));
      return schema === undefined ? value : schema.parse(value);
    },
  };
}

function checkReadable<T>(schema: Schema<T>, text: string): void {
  try {
    schema.parse(JSON.parse(text));
  } catch (cause) {
    throw new TypeError('the schema would not read back what JSON makes of the value', { cause });
  }
}

/** UTF-8 text. Decoding bytes that are not UTF-8 throws a `TypeError`. */
export const textCodec: Codec<string> = {
  encode: asUtf8((value) => {
    if (typeof value !== 'string') throw new TypeError(`expected text, not ${typeof value}`);
    return value;
  }),
  decode: (bytes) => decoder.decode(bytes),
};

/** Bytes as they are. */
export const bytesCodec: Codec<Uint8Array> = {
  encode(value) {
    if (!(value instanceof Uint8Array)) throw new TypeError(`expected a Uint8Array, not ${typeof value}`);
    return value;
  },
  decode: (bytes) => bytes,
};
