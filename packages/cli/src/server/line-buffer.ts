/**
 * Holds the lines that an output cannot take yet. While the output keeps up, a line is written before `add()` returns,
 * so it survives a kill. Otherwise the newest lines are kept. Audit lines have a limit of their own, so that other lines
 * cannot displace them.
 */
import { codeOf } from '@mendlog/core';

export type LineKind = 'audit' | 'other';
export type LineCounts = Record<LineKind, number>;

/** The most bytes that wait, of each kind. */
export const BUFFER_BYTES_MAX = 1024 * 1024;
/** The errors of a full pipe, a stopped terminal and a full disk. After any other, waiting is of no use. */
const TEMPORARY: ReadonlySet<unknown> = new Set(['EAGAIN', 'EINTR', 'ENOSPC', 'EDQUOT', 'EFBIG']);

export interface LineOutput {
  /** Writes some of the bytes without blocking, and returns how many. Throws if it can write none. */
  write(bytes: Uint8Array): number;
  /** Returns the line that reports dropped lines. */
  noticeOf(dropped: LineCounts): string;
}

interface Line {
  readonly kind: LineKind;
  readonly order: number;
  readonly bytes: Uint8Array;
}

export class LineBuffer {
  /** The lines dropped since the start. */
  readonly dropped: LineCounts = { audit: 0, other: 0 };
  readonly #output: LineOutput;
  readonly #waiting: Record<LineKind, Line[]> = { audit: [], other: [] };
  readonly #waitingBytes: LineCounts = { audit: 0, other: 0 };
  #reported: LineCounts = { audit: 0, other: 0 };
  /** The rest of a line that is partly written. */
  #rest: Uint8Array = new Uint8Array(0);
  #added = 0;

  constructor(output: LineOutput) {
    this.#output = output;
  }

  /** Adds a line, and flushes. Returns false if lines are left waiting. */
  add(kind: LineKind, bytes: Uint8Array): boolean {
    this.#waiting[kind].push({ kind, order: this.#added++, bytes });
    this.#waitingBytes[kind] += bytes.length;
    const isFlushed = this.flush();
    while (this.#waitingBytes[kind] > BUFFER_BYTES_MAX) this.#dropOldest(kind);
    return isFlushed;
  }

  /** Writes as much as the output takes. Returns false if lines are left waiting. */
  flush(): boolean {
    try {
      while (this.#writeNext());
    } catch (error) {
      if (TEMPORARY.has(codeOf(error))) return false;
      for (let line = this.#oldest(); line !== undefined; line = this.#oldest()) this.#dropOldest(line.kind);
    }
    return true;
  }

  /** Makes one write. Returns false if there was nothing to write. */
  #writeNext(): boolean {
    const audit = this.dropped.audit - this.#reported.audit;
    const other = this.dropped.other - this.#reported.other;
    const line = this.#oldest();
    if (this.#rest.length > 0) {
      this.#write(this.#rest);
    } else if (audit + other > 0) {
      this.#write(Buffer.from(this.#output.noticeOf({ audit, other })));
      this.#reported = { ...this.dropped };
    } else if (line !== undefined) {
      this.#write(line.bytes);
      this.#removeOldest(line.kind);
    } else return false;
    return true;
  }

  #write(bytes: Uint8Array): void {
    this.#rest = bytes.subarray(this.#output.write(bytes));
  }

  #oldest(): Line | undefined {
    const [[audit], [other]] = [this.#waiting.audit, this.#waiting.other];
    return audit === undefined || (other !== undefined && other.order < audit.order) ? other : audit;
  }

  #removeOldest(kind: LineKind): void {
    this.#waitingBytes[kind] -= this.#waiting[kind].shift()?.bytes.length ?? 0;
  }

  #dropOldest(kind: LineKind): void {
    this.#removeOldest(kind);
    this.dropped[kind]++;
  }
}
