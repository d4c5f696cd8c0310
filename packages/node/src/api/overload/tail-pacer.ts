/**
 * Bounds the memory of all tails that one process serves.
 *
 * A page is sent only when its connection and the response budget have capacity, in the order that SendQueue decides.
 * Until then it stays in its binary form. If the waiting pages exceed a limit of their own, tails are parked: a parked
 * tail closes its source and keeps only the cursor of the last page that it sent, from which it resumes as after a
 * reconnect.
 */
import { LIMITS } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { FollowPage, FollowRequest } from '@mendlog/transport/tail';
import type { OpenPages, TailPacing } from '../../protocol/request-caller.ts';
import { FORWARDED_BYTES } from '../../replica/tails/tail-service.ts';
import type { ResponseAccount, ResponseSink } from './response-budget.ts';
import { SendQueue } from './send-queue.ts';

export interface Subscriber {
  readonly account: ResponseAccount;
  /** Charges the account until the connection has sent what is written next. */
  readonly sink: Pick<ResponseSink, 'charge'>;
  readonly format: 'json' | 'binary';
}

/** Pages up to this size are not counted once they are sent, because the limit on the number of tails bounds them. */
const SMALL_BYTES = 4 * 1024;
/** The copies of a page that are in memory: its records and their packed form. */
const COPIES = 2;
/**
 * Under memory pressure, a tail that has held a page for this long is parked (closed until it can send) in favor of one
 * that is making progress.
 */
const IDLE_MS = 1000;
/** How long a parked tail keeps its permit to send while it reopens its source and reads the page again. */
const TURN_MS = 2000;
/** The maximum number of sources opened per event-loop iteration, because each reads its first page at once. */
const OPENS_PER_ITERATION = 8;
const NO_BYTES = new Uint8Array(0);

/** An open stream of pages. Closing it drops every reference to them. */
class Source implements Disposable {
  readonly #abort: LinkedAbort;
  #pages: AsyncIterator<FollowPage> | undefined;
  #page: FollowPage | undefined;

  constructor(open: (signal: AbortSignal) => AsyncIterable<FollowPage>, signal: AbortSignal | undefined) {
    this.#abort = new LinkedAbort(signal);
    this.#pages = open(this.#abort.signal)[Symbol.asyncIterator]();
  }

  get isOpen(): boolean {
    return this.#pages !== undefined;
  }

  /** Resolves to the size of the next page's records, or to undefined if the source has ended or is closed. */
  async read(): Promise<number | undefined> {
    try {
      const next = await this.#pages?.next();
      if (!this.isOpen || next === undefined || next.done === true) return undefined;
      this.#page = next.value;
      return next.value.records === 0 ? 0 : next.value.packed.length;
    } catch (thrown) {
      if (this.isOpen) throw thrown;
      return undefined;
    }
  }

  /** Returns a copy of the page that was read, unless the source was closed meanwhile. */
  take(): { -readonly [Key in keyof FollowPage]: FollowPage[Key] } | undefined {
    const page = this.#page;
    this.#page = undefined;
    return page && { ...page };
  }

  [Symbol.dispose](): void {
    if (this.#pages === undefined) return;
    // Nobody waits for a closed source, so its errors have no recipient.
    this.#pages.return?.().catch(() => {});
    this.#pages = undefined;
    this.#page = undefined;
    this.#abort.abort();
    this.#abort[Symbol.dispose]();
  }
}

export class TailPacer {
  readonly #runtime: Runtime;
  readonly #queue: SendQueue;
  readonly #heldBytesMax: number;
  /** The sources that hold a page in memory, oldest first. */
  readonly #held = new Map<Source, { readonly bytes: number; readonly sinceMs: number }>();
  /** The sources whose subscriber has not come back for the next page, and since when. Oldest first. */
  readonly #unread = new Map<Source, number>();
  #stallCheck: Timer | undefined;
  #heldBytes = 0;
  #opens = 0;

  constructor(runtime: Runtime, heldBytesMax: number = LIMITS.tailPageBytesMax) {
    this.#runtime = runtime;
    this.#queue = new SendQueue(runtime);
    this.#heldBytesMax = heldBytesMax;
  }

  /** Call when responses have been sent. */
  wake(): void {
    this.#queue.wake();
  }

  pacingOf(subscriber: Subscriber): TailPacing {
    return (open, query, signal) => this.#pages(subscriber, { open, query, signal });
  }

  async *#pages(
    { account, sink, format }: Subscriber,
    tail: { open: OpenPages; query: FollowRequest; signal: AbortSignal | undefined },
  ): AsyncGenerator<FollowPage, void, undefined> {
    const { open, signal } = tail;
    let { query } = tail;
    using turn = this.#queue.turnOf(account, signal);
    while (signal?.aborted !== true) {
      while (this.#countOpen() > OPENS_PER_ITERATION) await this.#runtime.nextIteration();
      const source = new Source((closed) => open(query, closed), signal);
      try {
        while (source.isOpen) {
          const bytes = await source.read();
          if (bytes === undefined && source.isOpen) return;
          if (bytes === undefined) break;
          if (bytes > 0 && !turn.tryTake(bytes)) {
            // The tail may follow another node, which sends a window of pages ahead.
            this.#hold(source, COPIES * bytes + FORWARDED_BYTES);
            await turn.take(bytes);
            if (!turn.isTaken) return;
          }
          const page = source.take();
          if (page === undefined) {
            turn.expireIn(TURN_MS);
            break;
          }
          query = { ...query, cursor: page.cursor };
          // The source keeps its last page until it has read another.
          const keptBytes = bytes > SMALL_BYTES ? COPIES * bytes : 0;
          this.#hold(source, keptBytes);
          if (bytes > 0) {
            turn.end();
            sink.charge(bytes);
          }
          // Clear the page's bytes after use, because suspended generators downstream retain the last page too. A
          // binary subscriber encodes the page at once and then waits for flow-control credit, so clear it without
          // waiting for that.
          const discard = () => {
            page.packed = NO_BYTES;
          };
          if (format === 'binary' && bytes > SMALL_BYTES) this.#runtime.setImmediate(discard);
          this.#unread.set(source, this.#runtime.now());
          this.#checkStallsSoon();
          yield page;
          if (!this.#unread.delete(source) && source.isOpen) this.#hold(source, keptBytes);
          discard();
        }
      } finally {
        this.#park(source);
      }
    }
  }

  /** While a subscriber is stalled, another node may fill the tail's window, so that counts as held. */
  #checkStallsSoon(): void {
    this.#stallCheck ??= this.#runtime
      .setTimeout(() => {
        this.#stallCheck = undefined;
        for (const [source, sinceMs] of this.#unread) {
          if (this.#runtime.now() - sinceMs < IDLE_MS) return this.#checkStallsSoon();
          this.#unread.delete(source);
          if (source.isOpen) this.#hold(source, (this.#held.get(source)?.bytes ?? 0) + FORWARDED_BYTES);
        }
      }, IDLE_MS)
      .unref();
  }

  #countOpen(): number {
    if (this.#opens === 0)
      this.#runtime.setImmediate(() => {
        this.#opens = 0;
      });
    return ++this.#opens;
  }

  /** Records how many bytes a source holds. While the total is over the limit, parks idle tails, or else this one. */
  #hold(source: Source, bytes: number): void {
    this.#release(source);
    if (bytes === 0) return;
    const nowMs = this.#runtime.now();
    this.#held.set(source, { bytes, sinceMs: nowMs });
    this.#heldBytes += bytes;
    for (const [oldest, { sinceMs }] of this.#held) {
      if (this.#heldBytes <= this.#heldBytesMax) return;
      this.#park(nowMs - sinceMs >= IDLE_MS ? oldest : source);
    }
  }

  #park(source: Source): void {
    this.#unread.delete(source);
    this.#release(source);
    source[Symbol.dispose]();
  }

  #release(source: Source): void {
    this.#heldBytes -= this.#held.get(source)?.bytes ?? 0;
    this.#held.delete(source);
  }
}
