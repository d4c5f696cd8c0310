/**
 * Joins the lines of one event, such as a stack trace, into one record. A line that matches the pattern
 * starts a record, and the others continue it. Lines before the first match are records of their own.
 * With `traces` or `auto`, stack-traces.ts decides, by the text inside a container's envelope.
 *
 * Lines of another stream may come between the parts of a split line, and may be split too. The records that overlap in
 * this way are reported together, in the order of their first lines. So the reported records always cover a prefix of
 * the input, and a shipper can resume after them.
 *
 * The further lines of an exception's message look like any text, so they are held until a later line shows what they are.
 *
 * A record also ends when it is full, or when a live input pauses. Its remaining lines then form the next.
 */

import { setFlagsFromString } from 'node:v8';
import { LIMITS } from '@mendlog/core';
import { isBlank } from '@mendlog/node/split-input';
import { type ContainerLine, headOf, joinLines, plainLine, unwrapLine } from './container-lines.ts';
import {
  continueRecord,
  judgeMessageLine,
  mayContinue,
  type PlainKind,
  plainKindOf,
  startRecord,
  type TraceState,
} from './stack-traces.ts';

/** `traces` joins only lines that show themselves to be continuations. `auto` also joins any text without a time. */
export type Multiline = RegExp | 'traces' | 'auto';

const [OPENING_BRACE, CLOSING_BRACE, QUOTE, LETTER_L, LETTER_G] = [0x7b, 0x7d, 0x22, 0x6c, 0x67];
const LINES_MAX = 10_000;
/** The most lines that may begin while a split line of another stream is incomplete, in one run of such overlaps. */
const OVERLAPS_MAX = 64;
/** How long a record waits for its next line, and for all its lines together. */
const IDLE_MS_MAX = 1000;
export const WAIT_MS_MAX = 5000;

interface PendingRecord {
  readonly lines: ContainerLine[];
  last: ContainerLine;
  trace?: TraceState | undefined;
}

interface HeldLine {
  readonly bytes: Buffer;
  readonly inner: ContainerLine;
}

export class LineJoiner {
  readonly #firstLine: Multiline;
  readonly #onRecord: (record: Uint8Array, lineCount: number) => void;
  /** The records that are not reported yet. There are several only if they overlap. */
  #pending: PendingRecord[] = [];
  /** A plain line that is the only one not reported yet. It is examined only if the next line may continue it. */
  #plain: Buffer | undefined;
  #plainKind: PlainKind | undefined;
  /** The doubtful lines after the only pending record. `#lineCount` and `#storedBytes` include them. */
  #held: HeldLine[] = [];
  #lineCount = 0;
  #overlaps = 0;
  /** Size of the pending lines as JSON strings, which is their largest stored form. */
  #storedBytes = 0;
  #waitedMs = 0;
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
    this.#hasMatched = hasMatched || typeof firstLine === 'string';
  }

  get hasMatched(): boolean {
    return this.#hasMatched;
  }

  /** Whether a record waits only to learn if the lines after it are its message. */
  get isInDoubt(): boolean {
    return this.#held.length > 0;
  }

  add(line: Uint8Array): void {
    const bytes = Buffer.from(line.buffer, line.byteOffset, line.length);
    if (typeof this.#firstLine !== 'string') {
      this.#examine(bytes);
      return;
    }
    while (this.#held.length > 0) if (this.#holdOrSettle(bytes)) return;
    // JSON needs no decoding at all, unless it starts like Docker's `{"log":`.
    const isJson =
      bytes[0] === OPENING_BRACE && bytes[1] === QUOTE && (bytes[2] !== LETTER_L || bytes[4] !== LETTER_G);
    const kind = isJson ? 'json' : plainKindOf(headOf(bytes) ?? '');
    const plain = this.#plain;
    const isFirst = kind !== 'untimed' || plain === undefined || this.#plainKind === 'untimed';
    if (kind !== undefined && isFirst && this.#pending.length === 0) this.flush();
    else {
      this.#plain = undefined;
      if (plain !== undefined) this.#examine(plain);
      this.#examine(bytes);
      if (kind === undefined || this.#lineCount !== 1) return;
      this.#pending = [];
      this.flush();
    }
    this.#plain = bytes;
    this.#plainKind = kind;
    // Nothing can continue a complete JSON object, so it need not wait.
    if (isJson && bytes[bytes.length - 1] === CLOSING_BRACE) this.flush();
  }

  #examine(bytes: Buffer): void {
    const text = bytes.toString();
    const rule = this.#firstLine;
    const inner = typeof rule === 'string' ? unwrapLine(bytes, text) : plainLine(bytes, text);
    const storedBytes = storedBytesOf(text);
    const own = this.#pending.findLast(({ last }) => last.source === inner.source);
    const isFirst =
      typeof rule === 'string'
        ? own === undefined || !continues(own, inner, rule === 'auto')
        : rule.test(text);
    if (isFirst && own?.trace && this.#pending.length === 1 && this.#holdOrSettle(bytes)) return;
    this.#hasMatched ||= isFirst;
    const overlaps =
      inner.source !== '' && !own?.last.isPartial && this.#pending.some(({ last }) => last.isPartial);
    if (overlaps) this.#overlaps++;
    const fits = this.#storedBytes + storedBytes <= LIMITS.valueBytesMax && this.#overlaps <= OVERLAPS_MAX;
    if (!fits || (isFirst && !overlaps)) this.flush();
    if (own === undefined || isFirst || !fits) this.#pending.push({ lines: [inner], last: inner });
    else {
      own.lines.push(inner);
      own.last = inner;
    }
    this.#storedBytes += storedBytes;
    const isFull = ++this.#lineCount >= LINES_MAX || this.#storedBytes >= LIMITS.valueBytesMax;
    if (isFull || !this.#hasMatched) this.flush();
  }

  /**
   * Holds a line that may be a part of the pending record's message, and returns true. Otherwise settles the lines that
   * are held: they join that record, or are added again as the start of the next. No line means the end of the input.
   */
  #holdOrSettle(bytes?: Buffer): boolean {
    const [record] = this.#pending;
    if (record?.trace === undefined) return false;
    const text = bytes?.toString() ?? '';
    const inner = bytes && unwrapLine(bytes, text);
    const last = this.#held.at(-1)?.inner ?? record.last;
    const follows = inner?.source === last.source && !isAfterGap(last, inner);
    const verdict =
      follows && last.isPartial
        ? 'doubtful'
        : judgeMessageLine(record.trace, follows ? inner.text : undefined, this.#held.length);
    const storedBytes = this.#storedBytes + storedBytesOf(text);
    const fits = storedBytes < LIMITS.valueBytesMax && this.#lineCount + 1 < LINES_MAX;
    if (bytes && inner && verdict === 'doubtful' && fits) {
      this.#held.push({ bytes, inner });
      this.#storedBytes = storedBytes;
      this.#lineCount++;
      return true;
    }
    const held = this.#held.splice(0);
    if (verdict === 'confirms') {
      record.lines.push(...held.map((line) => line.inner));
      record.last = last;
    } else if (held.length > 0) {
      this.flush();
      for (const line of held) this.add(line.bytes);
    }
    return false;
  }

  /** Like `flush()`, but keeps the latest record if an incomplete line, which starts with `start`, may continue it. */
  flushBefore(start: Buffer): void {
    const [rule, plain] = [this.#firstLine, this.#plain];
    this.#plain = undefined;
    if (plain !== undefined) this.#examine(plain);
    const record = this.#pending.at(-1);
    if (record === undefined) return;
    const { text } = unwrapLine(start, start.toString());
    const isKept =
      typeof rule === 'string'
        ? record.last.isPartial || mayContinue(traceOf(record), text, rule === 'auto')
        : !rule.test(start.toString());
    if (!isKept) this.flush();
  }

  /** Reports all lines that have been added. */
  flush(): void {
    while (this.#held.length > 0) this.#holdOrSettle();
    const plain = this.#plain;
    const pending = this.#pending;
    this.#plain = undefined;
    if (pending.length > 0) this.#pending = [];
    this.#lineCount = 0;
    this.#overlaps = 0;
    this.#storedBytes = 0;
    this.#waitedMs = 0;
    if (plain !== undefined) this.#onRecord(plain, 1);
    for (const { lines } of pending) {
      // Blank lines belong to a record only between its other lines.
      const last = lines.findLastIndex(({ source, parts }) => source !== '' || !isBlank(parts[1]));
      this.#onRecord(joinLines(lines.slice(0, last + 1)), lines.length);
    }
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
        if (this.#pending.length > 0) this.#waitedMs += performance.now() - sinceMs;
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

/** Whether a line continues the latest record of its stream. If so, advances that record's `trace`. */
function continues(record: PendingRecord, line: ContainerLine, joinsText: boolean): boolean {
  if (record.last.isPartial) return true;
  record.trace = traceOf(record);
  const next = continueRecord(record.trace, line.text, joinsText);
  if (next === undefined || isAfterGap(record.last, line)) return false;
  record.trace = next;
  return true;
}

function traceOf({ trace, lines }: PendingRecord): TraceState {
  return trace ?? startRecord(lines.map((part) => part.text).join(''));
}

/** A long gap between the envelopes' timestamps ends a record, as a pause in a live input would. */
function isAfterGap(last: ContainerLine, { time = '' }: ContainerLine): boolean {
  return Date.parse(time) - Date.parse(last.time ?? '') > WAIT_MS_MAX;
}

/** The two quotes that JSON.stringify() adds are as long as the escaped line break between joined lines. */
function storedBytesOf(text: string): number {
  return Buffer.byteLength(JSON.stringify(text));
}
