/** Converts input values to the bytes that are stored. */
import { isUtf8 } from 'node:buffer';
import { LIMITS, MendlogError } from '@mendlog/core';
import { type AddedFields, withFields } from './field-envelope.ts';

/**
 * The input formats of a value. `text` is stored as a JSON string, which the client's default codec decodes. `json` is
 * validated and stored verbatim. `bytes` is stored unchanged.
 */
export const VALUE_FORMATS = ['text', 'json', 'bytes'] as const;
export type ValueFormat = (typeof VALUE_FORMATS)[number];

/** Returns the bytes to store for an input value. Throws BAD_REQUEST or TOO_LARGE if the value is invalid. */
export function storedValue(given: Uint8Array, format: ValueFormat, fields?: AddedFields): Uint8Array {
  // Oversized input may have been truncated, so do not report it as invalid JSON.
  const isTooLong = given.length > LIMITS.valueBytesMax;
  const plain = format === 'bytes' || isTooLong ? given : Buffer.from(jsonOf(given, format));
  const value = fields === undefined || isTooLong ? plain : withFields(given, fields);
  if (value.length <= LIMITS.valueBytesMax) return value;
  const form = isTooLong ? '' : fields ? ' with its fields' : ' as a JSON string';
  throw new MendlogError(
    'TOO_LARGE',
    `the value has ${value.length} bytes${form}, but the limit is ${LIMITS.valueBytesMax}`,
  );
}

function jsonOf(given: Uint8Array, format: 'text' | 'json'): string {
  if (!isUtf8(given))
    throw new MendlogError('BAD_REQUEST', 'the value is not UTF-8; use --format bytes to store binary data');
  const text = Buffer.from(given.buffer, given.byteOffset, given.byteLength).toString('utf8');
  if (format === 'text') return JSON.stringify(text);
  try {
    JSON.parse(text);
    return text;
  } catch (cause) {
    throw new MendlogError('BAD_REQUEST', 'the value is not JSON; omit --format json to store it as text', {
      cause,
    });
  }
}
