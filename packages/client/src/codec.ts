/** Converts values to and from bytes. The default is JSON; see also `textCodec` and `bytesCodec`. */

export interface Codec<T> {
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

/** Validates a value and returns it typed. A zod schema fits this interface. */
export interface Schema<T> {
  parse(value: unknown): T;
}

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
 * Like `codec.encode()`, for bytes that the application never sees, so they may use Node's buffer pool.
 * Allocating a buffer per value would be a quarter of the client's cost per write.
 */
export function encodePooled<T>(codec: Codec<T>, value: T): Uint8Array {
  const stringifier = stringifiers.get(codec.encode);
  return stringifier === undefined ? codec.encode(value) : Buffer.from(stringifier.textOf(value));
}

/**
 * JSON codec. With a schema, values are validated on both write and read. A write is rejected if the schema
 * could not parse the value back from JSON, such as a Date under `z.date()`.
 */
export function jsonCodec<T>(schema?: Schema<T>): Codec<T> {
  return {
    encode: asUtf8((value) => {
      const text = JSON.stringify(schema === undefined ? value : schema.parse(value));
      if (text === undefined) throw new TypeError('the value cannot be serialized as JSON');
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
    throw new TypeError('the value does not match the schema after a JSON round trip', { cause });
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

/** Raw bytes, passed through unchanged. */
export const bytesCodec: Codec<Uint8Array> = {
  encode(value) {
    if (!(value instanceof Uint8Array)) throw new TypeError(`expected a Uint8Array, not ${typeof value}`);
    return value;
  },
  decode: (bytes) => bytes,
};
