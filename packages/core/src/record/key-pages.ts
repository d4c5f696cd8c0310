/** Pages of a partition's put keys, in bytewise order. */
import { compareBytes } from '../common/bytes.ts';
import { PUT_NAMESPACE, putKey, type RecordKey } from './record-key.ts';

export interface KeyRange {
  /** An encoded put key, or the namespace alone for all keys. */
  readonly prefix: RecordKey;
  /** The key after which the range starts. It is not included. */
  readonly after?: RecordKey | undefined;
  readonly limit: number;
}

/** Encodes a key range that is given as text. Throws BAD_REQUEST if the prefix or `after` is not valid as a key. */
export function keyRangeOf(given: { prefix: string; after?: string | undefined; limit: number }): KeyRange {
  const { prefix, after, limit } = given;
  return {
    prefix: prefix === '' ? Uint8Array.of(PUT_NAMESPACE) : putKey(prefix),
    after: after === undefined ? undefined : putKey(after),
    limit,
  };
}

export function isInKeyRange(key: RecordKey, { prefix, after }: KeyRange): boolean {
  return prefix.every((byte, i) => key[i] === byte) && (after === undefined || compareBytes(key, after) > 0);
}
