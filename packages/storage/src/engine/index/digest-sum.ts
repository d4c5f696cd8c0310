/**
 * A digest row in memory: two wrapping 64-bit sums of record hashes, each as two 32-bit halves, then the record count
 * and the records' total size.
 */

import { ROW_BYTES, TAG_BYTES } from '@mendlog/core';

export type DigestSum = [
  low0: number,
  high0: number,
  low1: number,
  high1: number,
  records: number,
  bytes: number,
];

export const SUM_RECORDS = 4;
export const SUM_BYTES = 5;
const UINT32 = 2 ** 32;

export function emptySum(): DigestSum {
  return [0, 0, 0, 0, 0, 0];
}

/**
 * Copies a decoded sum into a plain array. V8 boxes the numbers of a decoded array, and then those of every sum that is
 * added to it.
 */
export function unboxedSum(sum: Readonly<DigestSum>): DigestSum {
  return [sum[0], sum[1], sum[2], sum[3], sum[4], sum[5]];
}

/** Adds `change` to `sum`, or subtracts it, in place. The 32-bit halves of `change` may hold larger values. */
export function addSum(sum: DigestSum, change: Readonly<DigestSum>, sign: 1 | -1): DigestSum {
  const low0 = sum[0] + sign * change[0];
  const low1 = sum[2] + sign * change[2];
  sum[0] = low0 >>> 0;
  sum[1] = (sum[1] + sign * change[1] + Math.floor(low0 / UINT32)) >>> 0;
  sum[2] = low1 >>> 0;
  sum[3] = (sum[3] + sign * change[3] + Math.floor(low1 / UINT32)) >>> 0;
  sum[SUM_RECORDS] += sign * change[SUM_RECORDS];
  sum[SUM_BYTES] += sign * change[SUM_BYTES];
  return sum;
}

/**
 * Sums the record hashes at the indexes from `from` up to `to`. The halves may exceed 32 bits: addSum() does the
 * carrying.
 */
export function sumOfTags(
  tags: Uint8Array,
  { from, to }: { from: number; to: number },
  bytes: number,
): DigestSum {
  const sum: DigestSum = [0, 0, 0, 0, to - from, bytes];
  for (let at = from * TAG_BYTES; at < to * TAG_BYTES; at += TAG_BYTES) {
    sum[0] += wordAt(tags, at);
    sum[1] += wordAt(tags, at + 4);
    sum[2] += wordAt(tags, at + 8);
    sum[3] += wordAt(tags, at + 12);
  }
  return sum;
}

/** Serializes a sum as the digest that replicas compare. */
export function digestOf(sum: Readonly<DigestSum>): Uint8Array {
  const row = new Uint8Array(ROW_BYTES);
  for (let i = 0; i < ROW_BYTES; i++)
    row[i] = (i < 20 ? (sum[i >> 2] as number) : sum[SUM_RECORDS] / UINT32) >>> (8 * (i & 3));
  return row;
}

function wordAt(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
  return (low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0;
}
