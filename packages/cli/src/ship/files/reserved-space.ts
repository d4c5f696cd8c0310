/**
 * Finds the end of a file's content. Some loggers reserve (preallocate) space, which reads as zeros, and fill it later.
 * The content ends before those zeros.
 */
import { encodingOf } from '@mendlog/core';
import { readAt, SAMPLE_BYTES } from './fingerprint.ts';

const ZEROS = Buffer.alloc(128 * 1024);
/** The shortest run of zeros that counts as unwritten space. Text in UTF-16 can have two zero bytes in a row. */
export const SHORTEST_HOLE: Buffer = Buffer.alloc(3);

/** A range of byte offsets, including the first and excluding the second. */
export type Range = readonly [number, number];

export async function hasContent(
  read: (offset: number, length: number) => Promise<Buffer> | Buffer,
  [from, to]: Range,
): Promise<boolean> {
  for (let at = from; at < to; at += ZEROS.length)
    if (lengthWithoutZeros(await read(at, Math.min(ZEROS.length, to - at))) > 0) return true;
  return false;
}

export function lengthWithoutZeros(bytes: Buffer): number {
  if (bytes.equals(ZEROS.subarray(0, bytes.length))) return 0;
  return bytes.findLastIndex((byte) => byte !== 0) + 1;
}

/**
 * Rounds the end of the content up to a whole code unit in UTF-16, where the last character may end with a zero byte.
 */
export function characterEnd(head: Buffer, end: number, size: number): number {
  return end % 2 === 1 && end < size && encodingOf(head) !== 'utf-8' ? end + 1 : end;
}

/** Returns the offset at which a file's content ends. Searches backward, and so reads all of its reserved space. */
export function contentEnd(fd: number, size: number): number {
  for (let [to, step] = [size, 2]; to > 0; [to, step] = [to - step, ZEROS.length]) {
    const from = Math.max(0, to - step);
    const length = lengthWithoutZeros(readAt(fd, from, to - from));
    if (from + length === size) return size;
    if (length > 0) return characterEnd(readAt(fd, 0, SAMPLE_BYTES), from + length, size);
  }
  return 0;
}

/**
 * Returns the offset at which a file's content ends, searching forward from an earlier end. This is cheaper than
 * contentEnd(), but misses content behind a long run of zeros.
 */
export function contentEndAfter(fd: number, earlier: number, size: number): number {
  for (let end = earlier; ;) {
    const length = lengthWithoutZeros(readAt(fd, end, Math.min(ZEROS.length, Math.max(0, size - end))));
    if (length === 0) return characterEnd(readAt(fd, 0, SAMPLE_BYTES), end, size);
    end += length;
  }
}
