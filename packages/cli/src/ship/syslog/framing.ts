/**
 * Splits a syslog stream into messages (RFC 6587). A message either follows its length, as in `9 <14>hello`, or ends
 * with LF or NUL. Python ends messages with NUL, and leaves the newlines of a traceback inside them.
 *
 * A number or a newline can also be part of a message, so the framer learns the sender's framing method from its
 * messages. If the bytes so far are ambiguous, it waits for more, or for `settle()`. The result never depends on where
 * a chunk ends.
 */
import { characterStart } from '@mendlog/core';

/** A longer message is split, which bounds the memory of a connection. */
export const MESSAGE_BYTES_MAX = 64 * 1024;

const LENGTH = /^[1-9]\d{0,8} /;
const PRIORITY = /^<\d{1,3}>/;
const START = /^(?:[1-9]\d{0,8} |<\d{1,3}>)/;
const PART_OF_START = /^<?\d{0,9}$/;
const LINE_END = /[\n\0]/;
/** Matches a terminator that cannot be part of a message: NUL, or a newline followed by the start of a message. */
const CERTAIN_END = /\0|\n(?=(?:\d{1,9} )?<\d{1,3}>)/;
const TRAILERS: readonly (number | undefined)[] = [0, 10, 13];

export class SyslogFramer {
  hasSplit = false;
  #rest: Buffer = Buffer.alloc(0);
  /** The bytes that remain of a message whose length is known. */
  #remaining = 0;
  #method: 'unknown' | 'counted' | 'lines' | 'nul' = 'unknown';

  get isWaiting(): boolean {
    return this.#rest.length > 0;
  }

  /** Returns the messages that the chunk completes. */
  push(chunk: Buffer): Buffer[] {
    return this.#split(Buffer.concat([this.#rest, chunk]), false);
  }

  /** Returns the messages that were held back only because more bytes might have changed their reading. */
  settle(): Buffer[] {
    return this.#split(this.#rest, true);
  }

  /** Returns all that is left when the connection has closed. The last message may be incomplete. */
  end(): Buffer[] {
    return [...this.settle(), withoutTrailer(this.#rest)];
  }

  #split(bytes: Buffer, isSettling: boolean): Buffer[] {
    const text = bytes.toString('latin1');
    const messages: Buffer[] = [];
    let start = 0;
    while (start < bytes.length) {
      if (this.#remaining === 0 && TRAILERS.includes(bytes[start])) {
        start++;
        continue;
      }
      const mustDecide = isSettling || bytes.length - start > MESSAGE_BYTES_MAX;
      const prefix = this.#remaining > 0 ? 0 : this.#readLength(text.slice(start), mustDecide);
      if (prefix === undefined) break;
      start += prefix;
      const end = start + (this.#remaining || this.#findTerminator(text.slice(start), mustDecide));
      const isTooLong = Math.min(end, bytes.length) - start > MESSAGE_BYTES_MAX;
      if (!isTooLong && end > bytes.length) break;
      const cut = isTooLong ? characterStart(bytes, start + MESSAGE_BYTES_MAX) : end;
      messages.push(isTooLong ? bytes.subarray(start, cut) : withoutTrailer(bytes.subarray(start, cut)));
      this.hasSplit ||= isTooLong;
      if (this.#remaining > 0) this.#remaining = end - cut;
      start = cut;
    }
    this.#rest = Buffer.from(bytes.subarray(start));
    return messages;
  }

  /**
   * Reads the length prefix at the start of the text, and returns the prefix's own size. Returns 0 if there is none,
   * and undefined if more bytes are needed to tell.
   */
  #readLength(text: string, mustDecide: boolean): number | undefined {
    const [prefix] = LENGTH.exec(text) ?? [];
    if (prefix === undefined) return 0;
    const [length, body] = [Number(prefix), text.slice(prefix.length)];
    const [isFirst, hasPriority] = [this.#method === 'unknown', PRIORITY.test(body)];
    if (this.#method !== 'counted' && !(isFirst && hasPriority)) {
      const isLength = (isFirst || hasPriority) && fitsLength(body, length);
      if (isLength === undefined && !mustDecide) return undefined;
      const isLongFrame = text.length > MESSAGE_BYTES_MAX && !LINE_END.test(body.slice(0, length - 1));
      if (!(isLength ?? (body.length === length || isLongFrame))) return 0;
    }
    if (isFirst) this.#method = 'counted';
    this.#remaining = length;
    return prefix.length;
  }

  /** Returns the offset of the terminator of the first message, or Infinity if that message has not ended yet. */
  #findTerminator(text: string, mustDecide: boolean): number {
    let end = text.search(LINE_END);
    if (end < 0) return Infinity;
    if (this.#method !== 'lines') {
      const certain = text.search(CERTAIN_END);
      // Wait for a NUL only if the message starts with a priority (`<14>`), which the text after a stray NUL does not.
      const expectsNul = this.#method === 'nul' && PRIORITY.test(text);
      if (certain < 0 && (expectsNul || !mustDecide)) return Infinity;
      if (text[certain] === '\0') end = certain;
    }
    this.#method = text[end] === '\0' ? 'nul' : 'lines';
    return end;
  }
}

/**
 * Whether `length` is plausible for the first message in the text: another message starts right after it, and none
 * inside it. Returns undefined if more bytes are needed to tell.
 */
function fitsLength(text: string, length: number): boolean | undefined {
  if (CERTAIN_END.test(text.slice(0, length - 1))) return false;
  const next = text.slice(length);
  return PART_OF_START.test(next) ? undefined : START.test(next);
}

export function withoutTrailer(message: Buffer): Buffer {
  let end = message.length;
  while (TRAILERS.includes(message[end - 1])) end--;
  return message.subarray(0, end);
}
