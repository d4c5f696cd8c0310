/**
 * Fingerprints that identify a file by its content. An inode is not enough: it survives a truncation, is reused after a
 * deletion, and changes with a copy. Nor are the first bytes alone, which many logs share.
 */
import { readSync } from 'node:fs';
import { crc32 } from 'node:zlib';

export const SAMPLE_BYTES = 4096;

/** Describes the first `size` bytes of a file. */
export interface Fingerprint {
  readonly size: number;
  /** Checksums of the first 4, 8, 16 ... bytes, so that a shorter copy can be compared too. */
  readonly head: readonly number[];
  /** Checksum of the last bytes before `size`. */
  readonly tail: number;
}

export function fingerprintOf(size: number, first: Buffer, last: Buffer): Fingerprint {
  const head: number[] = [];
  for (let bytes = 4; bytes <= first.length; bytes *= 2) head.push(crc32(first.subarray(0, bytes)));
  return { size, head, tail: crc32(last) };
}

/**
 * Fingerprints the first `size` bytes of a file. Returns an empty fingerprint if the file is shorter, as when it was
 * truncated after its size was read.
 */
export function readFingerprint(fd: number, size: number): Fingerprint {
  const bytes = Math.min(size, SAMPLE_BYTES);
  const [first, last] = [readAt(fd, 0, bytes), readAt(fd, size - bytes, bytes)];
  if (first.length < bytes || last.length < bytes) return { size: 0, head: [], tail: 0 };
  return fingerprintOf(size, first, last);
}

export function isSame(a: Fingerprint, b: Fingerprint): boolean {
  return a.size === b.size && a.tail === b.tail && startsLike(a, b);
}

export function startsLike(shorter: Fingerprint, longer: Fingerprint): boolean {
  return shorter.head.every((checksum, i) => checksum === longer.head[i]);
}

/** Whether the file starts with the content that the fingerprint describes. */
export function holds(fd: number, content: Fingerprint): boolean {
  return isSame(content, readFingerprint(fd, content.size));
}

/** Reads `length` bytes at an offset, or fewer at the end of the file. */
export function readAt(fd: number, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
}
