/**
 * Cuts a window of a file into records. An incomplete line or record is not buffered but left in the file, so an
 * offset is all that has to be saved.
 */
import { encodingOf, LIMITS, type TextEncoding } from '@mendlog/core';
import { LineJoiner, type Multiline } from '../../records/line-joiner.js';
import { characterStart } from '../character-start.js';
import { SHORTEST_HOLE } from './reserved-space.js';

const NEWLINES = {
  'utf-8': Buffer.of(10),
  'utf-16le': Buffer.of(10, 0),
  'utf-16be': Buffer.of(0, 10),
} as const;

const [LF, CR] = [10, 13];
const { valueBytesMax } = LIMITS;

export interface CutOptions {
  readonly encoding: TextEncoding;
  /** What counts as complete at the end of the window: nothing, the last record, or also a partial line. */
  readonly flush: 'nothing' | 'record' | 'line';
  readonly recordsMax: number;
  readonly multiline?: Multiline | undefined;
  /** Whether an earlier line of the file has matched `multiline`. */
  readonly hasMatched: boolean;
}

export interface Cut {
  readonly values: Uint8Array[];
  /** The number of bytes at the start of the window that `values` cover. */
  bytes: number;
  hasMatched: boolean;
  hasSplit: boolean;
}

export function fileEncodingOf(head: Buffer): TextEncoding {
  if (/^(fffe0000|0000feff)/.test(head.toString('hex', 0, 4)))
    throw new Error('it is UTF-32; convert it to UTF-8');
  return encodingOf(head);
}

/**
 * Returns how many bytes to read at a time. A window of this size holds the longest line with a byte-order mark and
 * CRLF, so reading always makes progress.
 */
export function windowBytes(encoding: TextEncoding): number {
  return (valueBytesMax + 5) * NEWLINES[encoding].length;
}

export function cutRecords(window: Buffer, options: CutOptions): Cut {
  const { encoding, flush, recordsMax, multiline, hasMatched } = options;
  const unit = NEWLINES[encoding].length;
  const cut: Cut = { values: [], bytes: leadingZeros(window, unit), hasMatched, hasSplit: false };
  const isStuck = (): boolean => cut.bytes === 0 && window.length >= windowBytes(encoding);
  const lineEnds: number[] = [];
  let lines = 0;
  const onRecord = (record: Uint8Array, lineCount: number): void => {
    lines += lineCount;
    cut.bytes = lineEnds[lines - 1] ?? cut.bytes;
    addValue(cut, record);
  };
  const joiner = multiline && new LineJoiner(multiline, onRecord, hasMatched);
  let start = cut.bytes;
  const addLine = (end: number, next: number): void => {
    const raw = window.subarray(start, end);
    const zeros = leadingZeros(raw, unit);
    const line = decodedLine(zeros < SHORTEST_HOLE.length ? raw : raw.subarray(zeros), encoding);
    start = next;
    lineEnds.push(next);
    if (joiner === undefined) onRecord(line, 1);
    else joiner.add(line);
  };

  while (cut.values.length < recordsMax) {
    const end = newlineAt(window, start, encoding);
    if (end !== -1) {
      addLine(end, end + unit);
      continue;
    }
    if (flush === 'line' && start < window.length) addLine(window.length, window.length);
    else if (start === 0 && isStuck()) {
      const split = splitPoint(window, encoding);
      addLine(split, split);
      cut.hasSplit = true;
    }
    if (flush !== 'nothing' || isStuck()) joiner?.flush();
    break;
  }
  cut.hasMatched = joiner?.hasMatched ?? false;
  return cut;
}

/**
 * Counts the zero bytes at the start of a buffer, in whole code units. A writer that keeps its offset when its file is
 * truncated leaves such zeros before its next line.
 */
function leadingZeros(window: Buffer, unit: number): number {
  let count = 0;
  while (count < window.length && window[count] === 0) count++;
  return count - (count % unit);
}

function newlineAt(window: Buffer, start: number, encoding: TextEncoding): number {
  if (encoding === 'utf-8') return window.indexOf(LF, start);
  let at = window.indexOf(NEWLINES[encoding], start);
  while (at % 2 === 1) at = window.indexOf(NEWLINES[encoding], at + 1);
  return at;
}

function splitPoint(window: Buffer, encoding: TextEncoding): number {
  if (encoding === 'utf-8') return characterStart(window, valueBytesMax);
  const at = 2 * valueBytesMax;
  const isLowSurrogate = (window.readUInt8(encoding === 'utf-16le' ? at + 1 : at) & 0xfc) === 0xdc;
  return isLowSurrogate ? at - 2 : at;
}

/** Returns the line in UTF-8, without a byte-order mark or a final CR. */
function decodedLine(raw: Buffer, encoding: TextEncoding): Buffer {
  let line = raw;
  if (encoding === 'utf-16be') line = Buffer.from(raw.subarray(0, raw.length - (raw.length % 2))).swap16();
  if (encoding !== 'utf-8') line = Buffer.from(line.toString('utf16le'));
  if (line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf) line = line.subarray(3);
  return line[line.length - 1] === CR ? line.subarray(0, -1) : line;
}

function addValue(cut: Cut, record: Uint8Array): void {
  let rest = record;
  while (rest.length > valueBytesMax) {
    const split = characterStart(rest, valueBytesMax);
    cut.values.push(rest.subarray(0, split));
    cut.hasSplit = true;
    rest = rest.subarray(split);
  }
  if (rest.length > 0) cut.values.push(rest);
}
