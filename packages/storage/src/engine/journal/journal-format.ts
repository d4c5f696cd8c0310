/**
 * A journal file is a page that identifies it, then commits, and at least one more page. Commits do not share pages.
 *
 *   commit = CRC-32 | stamp | stamp again | commands | zeros up to a whole page
 *   stamp  = salt u32 | length u32 | sequence f64
 *
 * The sequence number distinguishes a commit from leftovers of an earlier use of the file. The salt is a secret of the
 * store, so that a record's value cannot pose as a commit. The second stamp identifies a commit whose first stamp is
 * corrupt. A commit without commands is a marker for one that a checkpoint has made unnecessary.
 */

import { crc32 } from 'node:zlib';
import { checksumOf } from '../blocks/checksums.ts';
import { plainView, totalBytes } from '../blocks/frames.ts';

export interface JournalLayout {
  readonly salt: number;
  readonly pageBytes: number;
}

export interface JournalCommit {
  readonly sequence: number;
  readonly commands: Uint8Array;
  /** The offset of the next commit. */
  readonly end: number;
}

export interface ScannedFile {
  readonly commits: readonly JournalCommit[];
  /** For each torn or corrupt commit, the sequence numbers in the two copies of its header. */
  readonly broken: readonly (readonly number[])[];
  /** The minimum size that the file must have had, judging by the commits in it. */
  readonly bytesMin: number;
  /** False if the file was truncated, or its first page was overwritten. */
  readonly isWhole: boolean;
}

const STAMP_BYTES = 16;
const STAMPS_AT = [4, 4 + STAMP_BYTES] as const;
const HEADER_BYTES = 4 + 2 * STAMP_BYTES;
const ZEROS = new Uint8Array(65_536);

export function journalTitle({ salt }: JournalLayout): Buffer {
  return Buffer.from(`mendlog journal 2 ${salt}\n`);
}

/** Reads the salt from the title line at the start of a journal file. Returns undefined if there is no such line. */
export function saltInTitle(file: Buffer): number | undefined {
  const salt = /^mendlog journal 2 (\d+)\n/.exec(file.toString('latin1'))?.[1];
  return salt === undefined ? undefined : Number(salt);
}

export function wholePages(bytes: number, { pageBytes }: JournalLayout): number {
  return Math.ceil(bytes / pageBytes) * pageBytes;
}

/** Returns chunks that together hold this many zero bytes. */
export function zeros(bytes: number): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let left = bytes; left > 0; left -= ZEROS.length) chunks.push(ZEROS.subarray(0, left));
  return chunks;
}

export function encodeCommit(
  sequence: number,
  commands: readonly Uint8Array[],
  layout: JournalLayout,
): Uint8Array[] {
  const length = HEADER_BYTES + totalBytes(commands);
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  for (const at of STAMPS_AT) {
    header.writeUInt32BE(layout.salt, at);
    header.writeUInt32BE(length, at + 4);
    header.writeDoubleBE(sequence, at + 8);
  }
  header.writeUInt32BE(checksumOf(commands, crc32(header.subarray(4))));
  return [header, ...commands, ...zeros(wholePages(length, layout) - length)];
}

/** Finds the commits with a sequence above `after`. The file may be arbitrarily corrupt. */
export function scanJournal(file: Buffer, after: number, layout: JournalLayout): ScannedFile {
  const { salt, pageBytes } = layout;
  const commits: JournalCommit[] = [];
  const broken: number[][] = [];
  let bytesMin = 2 * pageBytes;
  for (let at = pageBytes; at + HEADER_BYTES <= file.length; at += pageBytes) {
    if (STAMPS_AT.every((offset) => file.readUInt32BE(at + offset) !== salt)) continue;
    const [length = 0, lengthAgain] = STAMPS_AT.map((offset) => file.readUInt32BE(at + offset + 4));
    const sequences = STAMPS_AT.map((offset) => file.readDoubleBE(at + offset + 8));
    const end = at + wholePages(length, layout);
    if (length === lengthAgain) bytesMin = Math.max(bytesMin, end + pageBytes);
    // @mutation replay-repeats-checkpointed-commits
    if (!sequences.some((sequence) => sequence > after)) continue;
    // @mutation replay-takes-torn-commit
    if (length >= HEADER_BYTES && file.readUInt32BE(at) === crc32(file.subarray(at + 4, at + length))) {
      const commands = plainView(file.subarray(at + HEADER_BYTES, at + length));
      commits.push({ sequence: sequences[0] as number, commands, end });
    } else broken.push(sequences);
  }
  const title = journalTitle(layout);
  return {
    commits,
    broken,
    bytesMin,
    isWhole: file.length >= bytesMin && title.equals(file.subarray(0, title.length)),
  };
}
