/** Splits a stream of chunks into numbered lines, in bounded memory. */
import { LIMITS, MendlogError } from '@mendlog/core';

/** The longest accepted line: enough for a base64 value, a fully escaped key, and the record's other fields. */
const LINE_BYTES_MAX = 2 * LIMITS.valueBytesMax;
const LF = 10;

export interface NumberedLine {
  readonly number: number;
  /** The line without its LF. */
  readonly text: string;
}

/**
 * Yields the lines of UTF-8 input, numbered from 1. The last line needs no LF, and blank lines are skipped. Throws
 * MALFORMED.
 */
export async function* numberedLines(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<NumberedLine, undefined> {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  const textOf = (bytes: Uint8Array, number: number): NumberedLine => {
    try {
      return { number, text: decoder.decode(bytes) };
    } catch (cause) {
      throw malformed(number, 'it is not UTF-8', cause);
    }
  };
  let begun: Uint8Array[] = [];
  let begunBytes = 0;
  let number = 1;
  for await (const bytes of chunks) {
    let start = 0;
    for (;;) {
      const end = bytes.indexOf(LF, start);
      const part = bytes.subarray(start, end === -1 ? bytes.length : end);
      begunBytes += part.length;
      if (begunBytes > LINE_BYTES_MAX) throw malformed(number, `it is longer than ${LINE_BYTES_MAX} bytes`);
      if (end === -1) {
        if (part.length > 0) begun.push(part);
        break;
      }
      const line = textOf(begun.length === 0 ? part : Buffer.concat([...begun, part]), number++);
      if (line.text.trim() !== '') yield line;
      begun = [];
      begunBytes = 0;
      start = end + 1;
    }
  }
  const last = textOf(Buffer.concat(begun), number);
  if (last.text.trim() !== '') yield last;
}

export function malformed(number: number, what: string, cause?: unknown): MendlogError {
  return new MendlogError('MALFORMED', `line ${number}: ${what}`, { details: { line: number }, cause });
}
