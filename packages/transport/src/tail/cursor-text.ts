/**
 * Cursors as applications see them: `COUNTER.REST`, or `VERSION.REST` between two records of one counter. REST is
 * base64url of variable-length integers, and ends in a checksum that includes the name of the partition.
 */
import { crc32 } from 'node:zlib';
import { MendlogError, ORIGIN_PATTERN } from '@mendlog/core';
import type { Cursor, Place } from './cursor.ts';
import { fromObjectCursor } from './object-cursor.ts';

/** A position in a tail. Store the latest one to resume, even in another process. */
export type TailCursor = string;

/** Where a tail begins, and the time before which it skips records. */
export interface TailStart {
  readonly from: Cursor;
  readonly sinceMs?: number | undefined;
}

const TEXT = /^(\d{1,16})(?:-(\w{13}))?(?:\.([\w-]{8,2000}))?$/;
const CHECKSUM_BYTES = 3;

/** Returns a function that formats the cursors of one tail. Those of one page share all but their counter. */
export function cursorFormatter(name: string, sinceMs?: number): (cursor: Cursor) => TailCursor {
  let last: (Pick<Cursor, 'places' | 'timeMs'> & { readonly rest: string }) | undefined;
  return ({ counter, origin, places, timeMs, trimmedTo, purgedTo }) => {
    if (last?.places !== places || last.timeMs !== timeMs) {
      const optional = [sinceMs, timeMs, trimmedTo, purgedTo].map((value) => (value ?? -1) + 1);
      const placed = places.flatMap(({ store, arrival, ordinal, isBehind }) => [
        store,
        arrival,
        2 * ordinal + Number(isBehind === true),
      ]);
      last = { places, timeMs, rest: pack(name, [...optional, ...placed]) };
    }
    return origin === undefined ? `${counter}.${last.rest}` : `${counter}-${origin}.${last.rest}`;
  };
}

/**
 * Parses a cursor, a version, or a cursor object of an earlier release. `name` is the partition, or the patterns of the
 * tail. Throws BAD_REQUEST.
 */
export function parseCursor(name: string, given: unknown): TailStart {
  const start = typeof given === 'string' ? fromText(name, given) : fromObjectCursor(name, given);
  if (start !== undefined) return start;
  throw new MendlogError(
    'BAD_REQUEST',
    `from must be 'start', 'end', 'now', a Date, a version, or the unaltered cursor of a record tailed from ${name}`,
  );
}

function fromText(name: string, text: string): TailStart | undefined {
  const [, digits, origin, rest] = TEXT.exec(text) ?? [];
  const counter = Number(digits);
  if (!Number.isSafeInteger(counter) || !(origin === undefined ? rest : ORIGIN_PATTERN.test(origin))) return;
  if (rest === undefined) return { from: { counter, origin, places: [], trimmedTo: 0, purgedTo: 0 } };
  const numbers = unpack(name, rest);
  if (numbers === undefined || numbers.length % 3 !== 1) return undefined;
  const [sinceMs, timeMs, trimmedTo, purgedTo] = numbers
    .splice(0, 4)
    .map((n) => (n === 0 ? undefined : n - 1));
  const places: Place[] = [];
  while (numbers.length > 0) {
    const [store = 0, arrival = 0, ordinal = 0] = numbers.splice(0, 3);
    places.push({ store, arrival, ordinal: Math.floor(ordinal / 2), isBehind: ordinal % 2 === 1 });
  }
  return { from: { counter, origin, places, timeMs, trimmedTo, purgedTo }, sinceMs };
}

function pack(name: string, numbers: readonly number[]): string {
  const bytes: number[] = [];
  for (let number of numbers) {
    for (; number >= 128; number = Math.floor(number / 128)) bytes.push(128 + (number % 128));
    bytes.push(number);
  }
  const body = Buffer.from(bytes);
  return Buffer.concat([body, checksumOf(name, body)]).toString('base64url');
}

function unpack(name: string, text: string): number[] | undefined {
  const bytes = Buffer.from(text, 'base64url');
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!checksumOf(name, body).equals(bytes.subarray(-CHECKSUM_BYTES))) return undefined;
  const numbers: number[] = [];
  let [number, unit] = [0, 1];
  for (const byte of body) {
    [number, unit] = [number + (byte % 128) * unit, unit * 128];
    if (byte >= 128) continue;
    numbers.push(number);
    [number, unit] = [0, 1];
  }
  return numbers.every(Number.isSafeInteger) ? numbers : undefined;
}

function checksumOf(name: string, body: Uint8Array): Buffer {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUIntLE(crc32(body, crc32(name)) >>> 8, 0, CHECKSUM_BYTES);
  return checksum;
}
