/**
 * Cuts a window of a file into records. An incomplete line or record is not buffered but left in the file, so an
 * offset is all that has to be saved.
 */
import { characterStart, encodingOf, jsonIn, LIMITS, partsOf, type TextEncoding } from '@mendlog/core';
import { isBlank, type Layout, layoutOf, mayStartArray, Splitter } from '@mendlog/node/split-input';
import { LineJoiner, type Multiline } from '../../records/line-joiner.ts';
import { SHORTEST_HOLE } from './reserved-space.ts';

const { valueBytesMax } = LIMITS;
const LF = 0x0a;
/** By how many records a cut may exceed `recordsMax`. Overlapping records, which cannot be divided, are fewer. */
const EXCESS_MAX = 80;

export interface CutOptions {
  readonly encoding: TextEncoding;
  /**
   * What counts as complete at the end of the window:
   *
   *   nothing
   *   doubt     an error that is followed by text, but by no frames so far
   *   whole     the last record, unless a partial line may continue it; and a JSON object without a line ending
   *   record    the last record
   *   text      also a partial line, except in a JSON array, whose further elements could then not be read
   *   line      any partial line
   */
  readonly flush: 'nothing' | 'doubt' | 'whole' | 'record' | 'text' | 'line';
  readonly recordsMax: number;
  readonly multiline?: Multiline | undefined;
  /** The file's layout. It may be omitted if the window is at the start of the file. */
  readonly layout?: Layout | undefined;
  /** Whether an earlier line of the file has matched `multiline`. */
  readonly hasMatched: boolean;
}

export interface Cut {
  readonly values: Uint8Array[];
  /** The number of bytes at the start of the window that `values` cover. */
  bytes: number;
  hasMatched: boolean;
  hasSplit: boolean;
  layout?: Layout | undefined;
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
  return (valueBytesMax + 5) * unitBytes(encoding);
}

function unitBytes(encoding: TextEncoding): number {
  return encoding === 'utf-8' ? 1 : 2;
}

export function cutRecords(window: Buffer, options: CutOptions): Cut {
  const { encoding, flush, recordsMax, multiline = 'traces', hasMatched } = options;
  const unit = unitBytes(encoding);
  const skipped = leadingZeros(window, unit);
  const decoded = utf8Of(window.subarray(skipped), encoding);
  const text = decoded.subarray(markLength(decoded));
  const isFull = window.length >= windowBytes(encoding);
  const isGrowing = flush === 'nothing' || flush === 'doubt';
  const isWhole = flush === 'line' || (!isGrowing && !mayStartArray(text));
  const layout = options.layout ?? layoutOf(text, isWhole || (isFull && skipped === 0));
  const cut: Cut = { values: [], bytes: skipped, hasMatched, hasSplit: false, layout };
  if (layout === undefined) return cut;

  const lineEnds: number[] = [];
  let lines = 0;
  const onRecord = (record: Uint8Array, lineCount: number): void => {
    if (cut.values.length >= recordsMax + EXCESS_MAX) return;
    lines += lineCount;
    if (record.length <= valueBytesMax) {
      if (!isBlank(record)) cut.values.push(record);
      return;
    }
    cut.values.push(...partsOf(record));
    cut.hasSplit = true;
  };
  const joiner = new LineJoiner(multiline, onRecord, hasMatched);
  const addLine = (line: Uint8Array, end: number): void => {
    lineEnds.push(end);
    const zeros = leadingZeros(line, 1);
    const content = zeros * unit < SHORTEST_HOLE.length ? line : line.subarray(zeros);
    joiner.add(markLength(content) > 0 ? content.subarray(markLength(content)) : content);
  };
  const takesLast = flush === 'text' || (flush === 'whole' && endsWithObject(text));
  const isEnd = flush === 'line' || (takesLast && layout.kind !== 'array');
  const splitter = new Splitter(text, layout, isEnd);
  while (cut.values.length < recordsMax) {
    const line = splitter.next();
    if (line !== undefined) {
      addLine(line, splitter.offset);
      continue;
    }
    const isStuck = isFull && skipped + lines === 0;
    if (isStuck && lineEnds.length === 0) {
      const split = characterStart(text, valueBytesMax);
      addLine(text.subarray(0, split), split);
      cut.hasSplit = true;
    }
    const rest = text.subarray(splitter.offset);
    if (flush === 'whole' && !isStuck && rest.length > 0) joiner.flushBefore(rest);
    else if (!isGrowing || isStuck || (flush === 'doubt' && joiner.isInDoubt && lines === 0)) joiner.flush();
    break;
  }
  cut.hasMatched = joiner.hasMatched;
  const covered = decoded.length - text.length + (lineEnds[lines - 1] ?? 0);
  if (isEnd && covered === decoded.length) cut.bytes = window.length;
  else if (lines > 0) cut.bytes += unit === 1 ? covered : unit * decoded.toString('utf8', 0, covered).length;
  return cut;
}

/**
 * Returns the start of the line that continues at `offset` in a window, or `offset` if no line does. Returns 0 if
 * the line starts with the window or earlier.
 */
export function lineStart(window: Buffer, offset: number, encoding: TextEncoding): number {
  const decode = (raw: Buffer) =>
    encoding === 'utf-8' ? raw.toString('latin1') : utf8Of(raw, encoding).toString();
  const partial =
    decode(window.subarray(0, offset))
      .split(/[\r\n\0]/)
      .at(-1) ?? '';
  // Several JSON objects may share a line.
  const hasEnded = partial.endsWith('}') || /^[\r\n]/.test(decode(window.subarray(offset, offset + 2)));
  return hasEnded ? offset : offset - partial.length * unitBytes(encoding);
}

function endsWithObject(text: Buffer): boolean {
  const last = text.subarray(text.lastIndexOf(LF) + 1).toString();
  return last.endsWith('}') && jsonIn(last) !== undefined;
}

/**
 * Counts the zero bytes at the start of a buffer, in whole code units. A writer that keeps its offset when its file is
 * truncated leaves such zeros before its next line.
 */
function leadingZeros(window: Uint8Array, unit: number): number {
  let count = 0;
  while (count < window.length && window[count] === 0) count++;
  return count - (count % unit);
}

/** Converts text to UTF-8, with one code unit of the result's string for each of UTF-16, so that offsets convert back. */
function utf8Of(raw: Buffer, encoding: TextEncoding): Buffer {
  if (encoding === 'utf-8') return raw;
  return Buffer.from(new TextDecoder(encoding, { ignoreBOM: true }).decode(raw, { stream: true }));
}

/** The length of the byte-order mark at the start of a text. Files that were concatenated have one on any line. */
function markLength(text: Uint8Array): number {
  return text[0] === 0xef && text[1] === 0xbb && text[2] === 0xbf ? 3 : 0;
}
