/**
 * When the next request to a node may go out. While one is under way what is called meanwhile gathers, so that
 * batches grow under load by themselves; but a request that takes long, since a replica does not answer, holds the
 * others up for a moment only.
 *
 *   answer --> its callers call again --> [ gather: an eighth of the trip, while other nodes are to answer ] --> request
 *
 * A commit costs the cluster much the same with 20 records as with 300. Of writes that are spread over all nodes,
 * whoever sent as soon as one node answered would send what that one answer brought about, and leave the same for the
 * next; a moment later the other nodes have answered too. PostgreSQL waits so before a flush (`commit_delay`), as long
 * as others are active (`commit_siblings`).
 */
import type { Runtime, Timer } from '@mendlog/transport/runtime';

const IN_FLIGHT_MAX = 16;
/** Of full batches, which gain nothing by waiting. */
const FULL_IN_FLIGHT_MAX = 4;
/** So long after the last request another one may follow, whether or not that one was answered. */
const PAUSE_MS = 20;
/** Of the time since the last request was sent; in whole milliseconds, as timers count, so short trips have none. */
const GATHER_SHARE = 1 / 8;
const GATHER_MS_MAX = 2;

export class RequestPacer {
  readonly #runtime: Runtime;
  readonly #mayProceed: () => void;
  readonly #moreMayCome: () => boolean;
  #inFlight = 0;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  /** Until then what is called joins the next request. */
  #gatherUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /**
   * `mayProceed` is called whenever a request that had to wait may go out. It goes at the end of that turn of the event
   * loop, so that the calls which an answer brings about go along. `moreMayCome` tells whether other nodes are to answer
   * soon, which brings calls about; where that ends without an answer, the gathering goes on to its end.
   */
  constructor(runtime: Runtime, mayProceed: () => void, moreMayCome: () => boolean = () => false) {
    this.#runtime = runtime;
    this.#mayProceed = mayProceed;
    this.#moreMayCome = moreMayCome;
  }

  /** Whether a request may go out now, as full as it gets or not; if not, `mayProceed` will be called. */
  mayGo(isFull: boolean): boolean {
    if (isFull && this.#inFlight < FULL_IN_FLIGHT_MAX) return true;
    if (this.#inFlight >= IN_FLIGHT_MAX) return false;
    const leftMs = this.#mayGoAtMs() - this.#runtime.now();
    if (leftMs <= 0) return true;
    this.#timer ??= this.#runtime.setTimeout(() => {
      this.#timer = undefined;
      // It may have fired a little early: waiting for that little would take another millisecond.
      this.#gatherUntilMs = Number.NEGATIVE_INFINITY;
      this.#mayProceed();
    }, leftMs);
    return false;
  }

  /** An answer is to come soon: a request is under way, and not for long. */
  get isToBeAnswered(): boolean {
    return this.#inFlight > 0 && this.#runtime.now() < this.#lastSentMs + PAUSE_MS;
  }

  sent(): void {
    this.#inFlight++;
    this.#lastSentMs = this.#runtime.now();
  }

  ended(): void {
    this.#inFlight--;
    if (this.#inFlight === 0) {
      this.#runtime.clearTimeout(this.#timer);
      this.#timer = undefined;
      const nowMs = this.#runtime.now();
      const gatherMs = Math.min(GATHER_MS_MAX, Math.round((nowMs - this.#lastSentMs) * GATHER_SHARE));
      this.#gatherUntilMs = nowMs + gatherMs;
    }
    this.#mayProceed();
  }

  #mayGoAtMs(): number {
    if (this.#inFlight > 0) return this.#lastSentMs + PAUSE_MS;
    return this.#moreMayCome() ? this.#gatherUntilMs : Number.NEGATIVE_INFINITY;
  }
}
