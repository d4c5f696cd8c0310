/**
 * Joins the lines of one event, such as a stack trace, into one record. A line that matches the pattern
 * starts a record, and the others continue it. Lines before the first match are records of their own.
 * With `auto`, stack-traces.ts decides, by the text inside a container's envelope. Lines of another stream that come
 * between the parts of a split line are reported right after the joined line.
 *
 * A record also ends when it is full, or when a live input pauses. Its remaining lines then form the next.
 */

import { setFlagsFromString } from 'node:v8';
import { LIMITS } from '@mendlog/core';
import { type ContainerLine, joinLines, plainLine, unwrapLine } from './container-lines.js';
import { continueRecord, startRecord, type TraceState } from './stack-traces.js';

export type Multiline = RegExp | 'auto';

const LINES_MAX = 10_000;
/** The most lines of other streams that may come between the parts of a split line. */
const DEFERRED_LINES_MAX = 64;
/** How long a record waits for its next line, and for all its lines together. */
const IDLE_MS_MAX = 1000;
const WAIT_MS_MAX = 5000;

export class LineJoiner {
  readonly #firstLine: Multiline;
  readonly #onRecord: (record: Uint8Array, lineCount: number) => void;
  #lines: ContainerLine[] = [];
  /** The lines of other streams that wait for the rest of a split line. */
  #deferred: Uint8Array[] = [];
  /** Size of the record and the deferred lines as JSON strings, which is their largest stored form. */
  #storedBytes = 0;
  #waitedMs = 0;
  #trace: TraceState | undefined;
  #hasMatched: boolean;

  /** Pass `hasMatched` to resume an input in which an earlier line has already matched `firstLine`. */
  constructor(
    firstLine: Multiline,
    onRecord: (record: Uint8Array, lineCount: number) => void,
    hasMatched = false,
  ) {
    // With this flag, V8 switches to a linear-time engine if the user's pattern backtracks excessively on some line.
    setFlagsFromString('--enable-experimental-regexp-engine-on-excessive-backtracks');
    this.#firstLine = firstLine;
    this.#onRecord = onRecord;
    this.#hasMatched = hasMatched || firstLine === 'auto';
  }

  get hasMatched(): boolean {
    return this.#hasMatched;
  }

  add(line: Uint8Array): void {
    const bytes = Buffer.from(line.buffer, line.byteOffset, line.length);
    const text = bytes.toString();
    const inner = this.#firstLine === 'auto' ? unwrapLine(bytes, text) : plainLine(bytes, text);
    // The two quotes that JSON.stringify() adds are as long as the escaped line break between joined lines.
    const storedBytes = Buffer.byteLength(JSON.stringify(text));
    const fits = this.#storedBytes + storedBytes <= LIMITS.valueBytesMax;
    if (fits && this.#interruptsSplitLine(inner) && this.#deferred.length < DEFERRED_LINES_MAX) {
      this.#deferred.push(line);
      this.#storedBytes += storedBytes;
      return;
    }
    const isFirst = this.#firstLine === 'auto' ? !this.#continuesWith(inner) : this.#firstLine.test(text);
    this.#hasMatched ||= isFirst;
    if (isFirst || !fits) this.flush();
    this.#lines.push(inner);
    this.#storedBytes += storedBytes;
    const isFull = this.#lines.length >= LINES_MAX || this.#storedBytes >= LIMITS.valueBytesMax;
    if (isFull || !this.#hasMatched || (this.#deferred.length > 0 && !inner.isPartial)) this.flush();
  }

  #interruptsSplitLine({ source }: ContainerLine): boolean {
    const last = this.#lines.at(-1);
    return last?.isPartial === true && source !== '' && source !== last.source;
  }

  #continuesWith({ source, text, time = '' }: ContainerLine): boolean {
    const last = this.#lines.at(-1);
    if (last?.source !== source) return false;
    if (last.isPartial) return true;
    this.#trace = continueRecord(
      this.#trace ?? startRecord(this.#lines.map((part) => part.text).join('')),
      text,
    );
    // Also end the record at a long gap between the envelopes' timestamps, as a pause in a live input would.
    return this.#trace !== undefined && !(Date.parse(time) - Date.parse(last.time ?? '') > WAIT_MS_MAX);
  }

  /** Reports all lines that have been added, so that the records so far cover a prefix of the input. */
  flush(): void {
    const [lines, deferred] = [this.#lines, this.#deferred];
    this.#lines = [];
    this.#deferred = [];
    this.#trace = undefined;
    this.#storedBytes = 0;
    this.#waitedMs = 0;
    if (lines.length === 0) return;
    this.#onRecord(joinLines(lines), lines.length);
    for (const line of deferred) this.add(line);
    this.flush();
  }

  /** Passes a live input through, and ends the current record when it has waited too long for that input. */
  async *flushingWhenIdle<Batch>(input: AsyncIterable<Batch>): AsyncIterable<Batch> {
    let timer: NodeJS.Timeout | undefined;
    let immediate: NodeJS.Immediate | undefined;
    let sinceMs = 0;
    const cancel = () => {
      clearTimeout(timer);
      clearImmediate(immediate);
    };
    // Timers run before I/O, so defer the flush: after a stall of this process, input that has arrived is read first.
    const expire = () => {
      immediate = setImmediate(() => this.flush());
    };
    try {
      for await (const batch of input) {
        cancel();
        if (this.#lines.length > 0) this.#waitedMs += performance.now() - sinceMs;
        if (this.#waitedMs >= WAIT_MS_MAX) this.flush();
        yield batch;
        sinceMs = performance.now();
        timer = setTimeout(expire, IDLE_MS_MAX);
      }
    } finally {
      cancel();
    }
  }
}
