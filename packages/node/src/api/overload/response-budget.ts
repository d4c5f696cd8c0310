/**
 * Bounds the memory of JSON responses and of the pages of tails, from the end of their handler until they have
 * left the process. Over the limit, queries are rejected and tails wait. Connections that have stopped reading
 * are closed first, so that they cannot keep the others from being served.
 */
import { LIMITS, MendlogError } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';

/** The unsent responses of one connection. */
export interface ResponseAccount {
  /** Throws OVERLOADED if a response of this size must be dropped. */
  expectRoom(bytes: number): void;
  /** Whether a tail may send a page of this size now. */
  hasRoomForEvent(bytes: number): boolean;
  charge(bytes: number): void;
  /** Releases held bytes that have been sent, which counts as progress of the connection. */
  release(bytes: number): void;
  /** Like `release`, for bytes that were not sent. */
  cancel(bytes: number): void;
  /** The connection has ended: releases everything, now and later. */
  close(): void;
}

/** The part of a connection's account that a call uses to charge its response. */
export type ResponseSink = Pick<ResponseAccount, 'expectRoom' | 'charge'>;

interface Backlog {
  bytes: number;
  progressMs: number;
  isClosed: boolean;
  readonly disconnect: () => void;
}

/** Every connection may hold this much, so that small responses always pass. Very many connections share it. */
const GUARANTEED_BYTES = 64 * 1024;
/** With this much unsent, a connection's tails wait. */
const EVENT_BACKLOG_BYTES = 256 * 1024;
/** A connection that has made no progress on its unsent responses for this long counts as stalled. */
const STALLED_MS = 5000;

export class ResponseBudget {
  readonly #clock: Clock;
  readonly #bytesMax: number;
  readonly #backlogs = new Set<Backlog>();
  #bytes = 0;
  #accounts = 0;

  constructor(clock: Clock, bytesMax: number = LIMITS.jsonResponseBytesMax) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  open(disconnect: () => void, onRelease = () => {}): ResponseAccount {
    const backlog: Backlog = { bytes: 0, progressMs: 0, isClosed: false, disconnect };
    this.#accounts++;
    return {
      expectRoom: (bytes) => this.#expectRoom(backlog, bytes),
      charge: (bytes) => this.#change(backlog, bytes),
      hasRoomForEvent: (bytes) => this.#hasRoomForEvent(backlog, bytes),
      release: (bytes) => {
        backlog.progressMs = this.#clock.now();
        this.#change(backlog, -bytes);
        onRelease();
      },
      cancel: (bytes) => this.#change(backlog, -bytes),
      close: () => this.#close(backlog),
    };
  }

  /**
   * Throws OVERLOADED if the budget, or this connection's half of it, is used up. The limits apply to the bytes already
   * held, excluding the new response, so that a response of any size can pass when memory is free.
   */
  #expectRoom(backlog: Backlog, bytes: number): void {
    if (backlog.bytes + bytes <= this.#guaranteedBytes) return;
    if (this.#bytes >= this.#bytesMax) this.#closeStalled();
    if (this.#bytes < this.#bytesMax && backlog.bytes < this.#bytesMax / 2) return;
    throw new MendlogError('OVERLOADED', 'too many responses are waiting to be sent; request less at once');
  }

  /** Whether a tail may send a page now. Tails leave half of the budget to queries, which cannot wait. */
  #hasRoomForEvent(backlog: Backlog, bytes: number): boolean {
    if (backlog.isClosed || backlog.bytes >= EVENT_BACKLOG_BYTES) return false;
    if (backlog.bytes + bytes <= this.#guaranteedBytes) return true;
    if (this.#bytes >= this.#bytesMax / 2) this.#closeStalled();
    return this.#bytes < this.#bytesMax / 2;
  }

  #change(backlog: Backlog, bytes: number): void {
    if (backlog.isClosed) return;
    if (backlog.bytes === 0) backlog.progressMs = this.#clock.now();
    backlog.bytes += bytes;
    this.#bytes += bytes;
    if (backlog.bytes > this.#guaranteedBytes) this.#backlogs.add(backlog);
    else this.#backlogs.delete(backlog);
  }

  get #guaranteedBytes(): number {
    return GUARANTEED_BYTES * Math.min(1, LIMITS.connectionsMax / this.#accounts);
  }

  #close(backlog: Backlog): void {
    if (!backlog.isClosed) this.#accounts--;
    this.#change(backlog, -backlog.bytes);
    backlog.isClosed = true;
  }

  #closeStalled(): void {
    const nowMs = this.#clock.now();
    for (const backlog of this.#backlogs) {
      if (nowMs - backlog.progressMs < STALLED_MS) continue;
      this.#close(backlog);
      backlog.disconnect();
    }
  }
}
