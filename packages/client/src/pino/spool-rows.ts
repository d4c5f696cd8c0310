/**
 * The content of a spool file. Each row starts with a line feed, and the CRC-32 of its rest.
 *
 *   line    <CRC-32> <append key> <text>
 *   count   <CRC-32> <number of lines in the file>
 *
 * The count is the first and the last row, so that damage to either end leaves it known. Files of earlier releases have
 * no count.
 */
import { crc32 } from 'node:zlib';

export interface Line {
  readonly bytes: Buffer;
  readonly key: Uint8Array;
}

interface SpoolContent {
  readonly lines: Line[];
  /** The number of lines that are corrupt or missing. */
  readonly lost: number;
  /** Whether `lost` is derived from the size of the damage, because no count is intact. */
  readonly isEstimate: boolean;
}

const KEY_START = 9;
const TEXT_START = 42;
const COUNT_DIGITS = 8;
const USUAL_ROW_LENGTH = 150;

export function lineRows(lines: readonly Line[]): Buffer {
  return Buffer.from(lines.map(({ bytes, key }) => `\n${rowOf(`${key.toHex()} ${bytes}`)}`).join(''));
}

/** Has the same length for any count. */
export function countRow(count: number): Buffer {
  return Buffer.from(`\n${rowOf(String(count).padStart(COUNT_DIGITS, '0'))}`);
}

export function readRows(text: string): SpoolContent {
  const lines: Line[] = [];
  let count: number | undefined;
  let [corruptRows, corruptLength, linesLength] = [0, 0, 0];
  for (const row of text.split('\n').filter((one) => one !== '')) {
    if (row !== rowOf(row.slice(KEY_START))) {
      corruptRows++;
      corruptLength += row.length + 1;
    } else if (row.length < TEXT_START) count = Math.max(count ?? 0, Number(row.slice(KEY_START)));
    else {
      const key = Buffer.from(row.slice(KEY_START, TEXT_START - 1), 'hex');
      lines.push({ key, bytes: Buffer.from(row.slice(TEXT_START)) });
      linesLength += row.length + 1;
    }
  }
  if (count === undefined) {
    const bySize = Math.round(
      corruptLength / (lines.length > 0 ? linesLength / lines.length : USUAL_ROW_LENGTH),
    );
    return { lines, lost: Math.max(corruptRows, bySize), isEstimate: true };
  }
  // A write that was interrupted has cut off a line that no count includes.
  const isCutOff = corruptRows > 0 && text.length - text.lastIndexOf('\n') > countRow(0).length;
  return { lines, lost: Math.max(count - lines.length, Number(isCutOff)), isEstimate: false };
}

function rowOf(text: string): string {
  return `${crc32(text).toString(16).padStart(8, '0')} ${text}`;
}
