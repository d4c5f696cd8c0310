/** How keys and values become bytes. A key begins with a scope, which is usually the ID of a partition. */

import { Packr } from 'msgpackr';

const SCOPE_BYTES = 4;
export const NUMBER_KEY_BYTES = SCOPE_BYTES + 8;

export type RowKey = number | string;

/** Encodes keys as bytes that sort in the same order as the keys. */
export interface KeyFormat<Key extends RowKey> {
  encode(scope: number, key: Key): Buffer;
  decode(bytes: Buffer): Key;
}

export interface ValueFormat<Value> {
  /** Encodes a value into a buffer that the next call may overwrite. */
  encode(value: Value): Uint8Array;
  /** Decodes a value. The result must not share memory with `bytes`. */
  decode(bytes: Uint8Array): Value;
}

/** The key format for non-negative numbers, whose big-endian doubles sort bytewise. */
export const NUMBER_KEYS: KeyFormat<number> = {
  encode(scope, key) {
    const bytes = Buffer.allocUnsafe(NUMBER_KEY_BYTES);
    bytes.writeUInt32BE(scope);
    bytes.writeDoubleBE(key, SCOPE_BYTES);
    return bytes;
  },
  decode: (bytes) => bytes.readDoubleBE(SCOPE_BYTES),
};

/** The key format for strings with one character per byte. */
export const TEXT_KEYS: KeyFormat<string> = {
  encode(scope, key) {
    const bytes = Buffer.allocUnsafe(SCOPE_BYTES + key.length);
    bytes.writeUInt32BE(scope);
    bytes.write(key, SCOPE_BYTES, 'latin1');
    return bytes;
  },
  decode: (bytes) => bytes.toString('latin1', SCOPE_BYTES),
};

export function scopeOf(key: Buffer): number {
  return key.readUInt32BE();
}

const packr = new Packr({ useRecords: false, copyBuffers: true });

/** Returns a value format that encodes objects as MessagePack, including their field names. */
export function objectFormat<Value>(): ValueFormat<Value> {
  return { encode: (value) => packr.pack(value), decode: (bytes) => packr.unpack(bytes) };
}

/**
 * Returns a value format that encodes objects as MessagePack tuples, without field names, for tables with many rows.
 */
export function tupleFormat<Value, Tuple>(
  toTuple: (value: Value) => Tuple,
  fromTuple: (tuple: Tuple) => Value,
): ValueFormat<Value> {
  return { encode: (value) => packr.pack(toTuple(value)), decode: (bytes) => fromTuple(packr.unpack(bytes)) };
}

export const BYTES_FORMAT: ValueFormat<Uint8Array> = {
  encode: (value) => value,
  decode: (bytes) => new Uint8Array(bytes),
};
