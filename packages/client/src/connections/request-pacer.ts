/**
 * Decides when the next request to a node may be sent. Calls accumulate while a request is in flight, so
 * batches grow with load. A slow request, such as one waiting for an unresponsive replica, delays the others
 * only briefly.
 *
 *   response --> callers call again --> [ gather: 1/8 round trip, while responses are due ] --> request
 *
 * A commit costs the cluster about the same for 20 records as for 300. With writes spread over all nodes,
 * sending right after one node responds would include only the calls that this response triggered; a moment
 * later the other nodes have responded too. PostgreSQL delays a flush in the same way (`commit_delay`) while
 * other transactions are active (`commit_siblings`).
 */
import type { Runtime, Timer } from '@mendlog/transport/runtime';

const IN_FLIGHT_MAX = 16;
/**
 * The in-flight limits while calls with different settings alternate in the queue, so that each needs its own request.
 */
const MIXED_IN_FLIGHT_MAX = { requests: 512, bytes: 4 * 1024 * 1024 };
/** The in-flight limit for full batches, which gain nothing by waiting. */
const FULL_IN_FLIGHT_MAX = 4;
/**
 * Another request may be sent after this pause for each one in flight, even without a response. A slow node
 * thus gets fewer and larger batches, and a stall of two seconds does not use up all requests.
 */
const PAUSE_MS = 20;
/**
 * The pause per partition in the last request. A request costs every replica some work for each of its partitions,
 * which a second request would repeat, so the pause is longer after a request for many partitions.
 */
const PARTITION_PAUSE_MS = 1;
const PARTITIONS_PAUSE_MS_MAX = 80;
/**
 * The time spent gathering calls after a response, as a fraction of the round trip. It is rounded to whole
 * milliseconds, so short round trips add no delay.
 */
const GATHER_SHARE = 1 / 8;
const GATHER_MS_MAX = 2;

export class RequestPacer {
  readonly #runtime: Runtime;
  readonly #mayProceed: () => void;
  readonly #moreMayCome: () => boolean;
  #inFlight = 0;
  #bytesInFlight = 0;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  #pauseMs = PAUSE_MS;
  /** Calls issued before this time join the next request. */
  #gatherUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /**
   * `mayProceed` is called when a delayed request may be sent. The batcher sends at the end of that
   * event-loop iteration, to include calls triggered by a response. `moreMayCome` returns whether other nodes
   * will respond soon; if it turns false without a response, the gathering delay still runs out.
   */
  constructor(runtime: Runtime, mayProceed: () => void, moreMayCome: () => boolean = () => false) {
    this.#runtime = runtime;
    this.#mayProceed = mayProceed;
    this.#moreMayCome = moreMayCome;
  }

  /**
   * Whether a request may be sent now. If not, `mayProceed` will be called later. `isMixed` means that calls with other
   * settings follow it: a pause would not enlarge it, and would limit the rate of such calls to a few dozen a second.
   */
  canSend(isFull: boolean, isMixed = false): boolean {
    if (isFull && this.#inFlight < FULL_IN_FLIGHT_MAX) return true;
    const { requests, bytes } = MIXED_IN_FLIGHT_MAX;
    if (this.#inFlight >= (isMixed && this.#bytesInFlight < bytes ? requests : IN_FLIGHT_MAX)) return false;
    if (isMixed) return true;
    const leftMs = this.#nextSendMs() - this.#runtime.now();
    if (leftMs <= 0) return true;
    this.#timer ??= this.#runtime.setTimeout(() => {
      this.#timer = undefined;
      // The timer can fire slightly early, and waiting for the remainder would cost another millisecond.
      this.#gatherUntilMs = Number.NEGATIVE_INFINITY;
      this.#mayProceed();
    }, leftMs);
    return false;
  }

  /** Whether a recently sent request is still in flight. */
  get expectsResponse(): boolean {
    return this.#inFlight > 0 && this.#runtime.now() < this.#lastSentMs + this.#pauseMs;
  }

  sent(partitions = 1, bytes = 0): void {
    this.#bytesInFlight += bytes;
    this.#pauseMs = Math.max(PAUSE_MS, Math.min(PARTITIONS_PAUSE_MS_MAX, partitions * PARTITION_PAUSE_MS));
    this.#inFlight++;
    this.#lastSentMs = this.#runtime.now();
  }

  ended(bytes = 0): void {
    this.#bytesInFlight -= bytes;
    this.#inFlight--;
    this.#runtime.clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#inFlight === 0) {
      const nowMs = this.#runtime.now();
      const gatherMs = Math.min(GATHER_MS_MAX, Math.round((nowMs - this.#lastSentMs) * GATHER_SHARE));
      this.#gatherUntilMs = nowMs + gatherMs;
    }
    this.#mayProceed();
  }

  #nextSendMs(): number {
    if (this.#inFlight > 0) return this.#lastSentMs + Math.max(this.#pauseMs, PAUSE_MS * this.#inFlight);
    return this.#moreMayCome() ? this.#gatherUntilMs : Number.NEGATIVE_INFINITY;
  }
}
