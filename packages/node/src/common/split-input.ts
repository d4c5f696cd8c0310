/**
 * The one rule by which `mendlog append`, `mendlog ship` and the HTTP routes split input into records. The start of the
 * input decides its layout. Given that, splitting can resume after any record, so a shipper saves only an offset.
 */
import { jsonIn, LIMITS } from '@mendlog/core';
import {
  ARRAY,
  COMMA,
  isSpace,
  OBJECT,
  onOneLine,
  QUOTE,
  skipSpace,
  TO_CLOSING,
  valueEnd,
} from './json-values.ts';

export interface Layout {
  /** `objects` are lines too, except that JSON objects may be indented, or follow each other without a line break. */
  readonly kind: 'lines' | 'objects' | 'array';
  /** Whether CR alone ends a line, as LF and CRLF always do. */
  readonly endsWithCr: boolean;
  /** Whether the input is known to be one valid array, however it starts. */
  readonly isChecked?: boolean;
}

const [LF, CR] = [0x0a, 0x0d];
const { valueBytesMax } = LIMITS;
const EMPTY = new Uint8Array(0);
/** The character pairs that can separate two objects on one line. A line without any holds at most one object. */
const JOINTS = ['}{', '} ', '}\t'];
const OBJECT_BYTES_MAX = 2 * valueBytesMax;
/** Matches the start of an array of objects or of an indented array, unlike that of a line such as `[error] failed`. */
const ARRAY_START = /^\[(?:\s*\{\s*["}]|[ \t]*[\r\n]\s*["[\]\dtfn-])/;
const EMPTY_ARRAY = /^\[\s*\]\s*(?:\n|$)/;
const UNDECIDED_START = /^(?:\[\s*(?:\{\s*)?)?$/;
/** Matches the start of a line that cannot be a further line of an indented object. */
const OUTSIDE_OBJECT = /[\r\n][^\s",\]}]/;

/** Returns the layout of the input that starts with `head`, or undefined if that takes more of the input. */
export function layoutOf(head: Buffer, isEnd: true): Layout;
export function layoutOf(head: Buffer, isEnd: boolean): Layout | undefined;
export function layoutOf(head: Buffer, isEnd: boolean): Layout | undefined {
  const start = skipSpace(head, 0);
  const lf = head.indexOf(LF);
  const isOneLine = lf === -1 || skipSpace(head, lf) === head.length;
  const endsWithCr =
    isOneLine && head.subarray(0, lf === -1 ? head.length : Math.max(lf - 1, 0)).includes(CR);
  const text = head.toString('latin1', start, start + 1000);
  const isArray = ARRAY_START.test(text);
  const mayGrow = !isEnd && head.length <= valueBytesMax;
  if (mayGrow && (lf === -1 || endsWithCr || (isArray && isOneLine) || UNDECIDED_START.test(text)))
    return undefined;
  if (!isArray) return { kind: head[start] === OBJECT ? 'objects' : 'lines', endsWithCr };
  // An array that ends in the first line, and is followed by more, is just a line.
  const ending = head.indexOf(endsWithCr ? CR : LF, start);
  const end = valueEnd(ending === -1 ? head : head.subarray(0, ending), start);
  return { kind: end === -1 || skipSpace(head, end) === head.length ? 'array' : 'lines', endsWithCr };
}

/** Whether a text is too short to tell an array from a line that starts with a bracket. */
export function mayStartArray(text: Buffer): boolean {
  return (
    text[skipSpace(text, 0)] === ARRAY && text.length <= 1000 && UNDECIDED_START.test(text.toString().trim())
  );
}

/** Splits a part of an input that begins where a record does. With `isEnd`, its last line needs no line ending. */
export class Splitter {
  /** The number of bytes that the records so far cover. */
  offset = 0;
  /** In an array: what the last result of next() was. Anything that is not an element is returned as lines. */
  last: 'element' | 'end' | 'line' | undefined;
  readonly #bytes: Buffer;
  readonly #layout: Layout;
  readonly #isEnd: boolean;
  /** The next known position of LF, of CR and of a joint, so that no part of the input is searched twice. */
  #lf = -1;
  #cr = -1;
  readonly #joints = JOINTS.map(() => -1);
  /** The end of the objects that have been validated. */
  #validTo = 0;
  /** An unterminated object is scanned up to its size limit, so all scans share one budget. */
  #scanBytesLeft: number;

  constructor(bytes: Buffer, layout: Layout, isEnd: boolean) {
    this.#bytes = bytes;
    this.#layout = layout;
    this.#isEnd = isEnd;
    this.#scanBytesLeft = 4 * bytes.length;
  }

  /** Returns the next record, which may be blank, or undefined if no further one is complete. */
  next(): Uint8Array | undefined {
    const { kind } = this.#layout;
    if (this.offset >= this.#bytes.length) return undefined;
    return kind === 'lines' ? this.#line() : kind === 'objects' ? this.#object() : this.#element();
  }

  #find(what: number | string): number {
    const at = this.#bytes.indexOf(what, this.offset);
    return at === -1 ? this.#bytes.length : at;
  }

  /** The position of the current line's ending, or the length of the input. */
  #ending(): number {
    if (this.#lf < this.offset) this.#lf = this.#find(LF);
    if (!this.#layout.endsWithCr) return this.#lf;
    if (this.#cr < this.offset) this.#cr = this.#find(CR);
    return Math.min(this.#lf, this.#cr);
  }

  #line(): Uint8Array | undefined {
    const bytes = this.#bytes;
    const start = this.offset;
    const ending = this.#ending();
    if (ending === bytes.length && !this.#isEnd) return undefined;
    this.offset = Math.min(ending + 1, bytes.length);
    const end = ending > start && bytes[ending - 1] === CR ? ending - 1 : ending;
    // A Buffer takes several times as long to create.
    return new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start);
  }

  #object(): Uint8Array | undefined {
    const bytes = this.#bytes;
    if (this.offset >= this.#validTo) {
      const ending = this.#ending();
      const isClosed = bytes[ending - (bytes[ending - 1] === CR ? 2 : 1)] === OBJECT + TO_CLOSING;
      if (isClosed && bytes[skipSpace(bytes, ending)] !== COMMA && !this.#hasJoint(ending))
        return this.#line();
      const validTo = this.#objectsEnd(ending);
      if (validTo === undefined) return undefined;
      if (validTo === this.offset) return this.#line();
      this.#validTo = validTo;
    }
    const start = skipSpace(bytes, this.offset);
    this.offset = valueEnd(bytes, start);
    const value = onOneLine(bytes.subarray(start, this.offset));
    // Take the line ending with the last object of a line.
    if (this.#ending() < skipSpace(bytes, this.offset)) this.#line();
    return value;
  }

  #hasJoint(ending: number): boolean {
    const joints = this.#joints;
    for (let i = 0; i < joints.length; i++) {
      if ((joints[i] as number) < this.offset) joints[i] = this.#find(JOINTS[i] as string);
      if ((joints[i] as number) < ending) return true;
    }
    return false;
  }

  /**
   * Returns the end of the valid objects that reach from the offset to the end of a line. Returns the offset itself if
   * the line is a record as it is, and undefined if that takes more of the input.
   */
  #objectsEnd(ending: number): number | undefined {
    const [bytes, { offset }] = [this.#bytes, this];
    const start = offset + skipSpace(bytes.subarray(offset, ending), 0);
    for (let at = start; bytes[at] === OBJECT && this.#scanBytesLeft > 0;) {
      const rest = bytes.subarray(at, offset === 0 ? undefined : at + OBJECT_BYTES_MAX);
      const length = valueEnd(rest, 0);
      this.#scanBytesLeft -= length < 0 ? rest.length : length;
      if (length < 0) return this.#isEnd || !mayContinue(rest) ? offset : undefined;
      const [end, next] = [at + length, skipSpace(bytes, at + length)];
      const endsLine = bytes.subarray(end, next).some((byte) => byte === LF || byte === CR);
      const isLast = next === bytes.length || (endsLine && (end > ending || next > ending));
      if (isLast && at === start && end <= ending) break;
      if (length <= OBJECT_BYTES_MAX && !isJson(rest.subarray(0, length))) break;
      if (isLast || end - start > valueBytesMax / 2) return end;
      at = next;
    }
    return offset;
  }

  /** Lines such as `[error] failed` can follow an array. */
  #opensArray(at: number): boolean {
    if (this.#bytes[at] !== ARRAY) return false;
    const text = this.#bytes.toString('latin1', at, at + 1000);
    return (
      this.#layout.isChecked || [ARRAY_START, UNDECIDED_START, EMPTY_ARRAY].some((one) => one.test(text))
    );
  }

  /** Reads an element with the bracket or comma before it, or a closing bracket, for which it returns a blank. */
  #element(): Uint8Array | undefined {
    const bytes = this.#bytes;
    const mark = skipSpace(bytes, this.offset);
    if (mark === bytes.length) return this.#line();
    const start = bytes[mark] === COMMA || this.#opensArray(mark) ? skipSpace(bytes, mark + 1) : mark;
    if (bytes[start] === ARRAY + TO_CLOSING) {
      [this.offset, this.last] = [start + 1, 'end'];
      return EMPTY;
    }
    const end = start === mark ? -1 : valueEnd(bytes, start);
    // A number or a word may go on, unless something follows it.
    const isDelimited = bytes[start] === OBJECT || bytes[start] === ARRAY || bytes[start] === QUOTE;
    const mayGrow = isDelimited
      ? end === -1
      : end === bytes.length || (end === -1 && !bytes.includes(LF, start));
    if (start > mark && mayGrow && !this.#isEnd) return undefined;
    this.last = end === -1 ? 'line' : 'element';
    if (end === -1) {
      if (bytes[mark] === COMMA) this.offset = start;
      return this.#line();
    }
    this.offset = end;
    return onOneLine(bytes.subarray(start, end));
  }
}

function mayContinue(object: Buffer): boolean {
  const first = object[skipSpace(object, 1)] ?? QUOTE;
  return first === QUOTE && !OUTSIDE_OBJECT.test(object.toString('latin1'));
}

function isJson(bytes: Buffer): boolean {
  return jsonIn(bytes.toString('latin1')) !== undefined;
}

/** Whether a line has nothing but white space. Such a line is not a record. */
export function isBlank(line: Uint8Array): boolean {
  return line.length === 0 || (isSpace(line[0]) && line.every(isSpace));
}

/** Returns a splitter for the lines of a whole body, whatever they hold. */
export function linesOf(body: Buffer): Splitter {
  return new Splitter(body, { ...layoutOf(body, true), kind: 'lines' }, true);
}
