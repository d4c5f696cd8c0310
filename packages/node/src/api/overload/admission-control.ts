/**
 * Admission control: bounds the calls and request bytes in flight in one process. Per-connection limits are
 * not enough, because there may be a thousand connections. Under load, the lowest priority is shed first:
 * healing, which loses nothing by waiting, then client requests, and last peer requests, whose work would
 * be wasted. Heartbeats are always admitted, so that a busy node is not mistaken for a dead one.
 */

import { getHeapStatistics } from 'node:v8';
import { LIMITS, type MendlogError, Slots, tooMany } from '@mendlog/core';
import type { CallPolicy, Priority } from '../../protocol/call-policy.ts';

export interface AdmissionControlOptions {
  /** Throws if this process does not serve such calls now. */
  readonly expectServed?: (call: Admitted) => void;
  readonly callsMax?: number;
  readonly bytesMax?: number;
}

/** The fraction of the limits that may be in use when a call of each priority is admitted. */
const SHARE_MAX = { replay: 0.5, client: 0.75, peer: 1 } as const;

type Admitted = Pick<CallPolicy, 'priority' | 'servedBy'> & Partial<Pick<CallPolicy, 'type'>>;

/**
 * Inputs up to this size are exempt from `inputBytesMax`, so that health checks and reads pass while large writes are
 * rejected. The limit on the number of calls bounds their memory.
 */
const SMALL_INPUT_BYTES = 4096;

const overloadedError = tooMany('calls');

/** The admission control checks that a call must pass before it is executed. */
export type CallGate = Pick<AdmissionControl, 'expectServed' | 'enter' | 'chargeInput' | 'leave' | 'queries'>;

export class AdmissionControl {
  /** For queries whose response can be large, because a response's size is known only once it is in memory. */
  readonly queries = new Slots(LIMITS.largeQueriesMax);
  readonly expectServed: (call: Admitted) => void;
  readonly #callsMax: number;
  readonly #bytesMax: number;
  /** The heap that the decoded inputs of clients may take. */
  readonly #inputBytesMax = getHeapStatistics().heap_size_limit / 4;
  #calls = 0;
  #inputBytes = 0;
  #bytes = 0;
  #refused = 0;
  #sharedError: MendlogError | undefined;

  constructor(options: AdmissionControlOptions) {
    const { callsMax = LIMITS.nodeCallsMax, bytesMax = LIMITS.nodeCallBytesMax } = options;
    this.expectServed = options.expectServed ?? (() => {});
    this.#callsMax = callsMax;
    this.#bytesMax = bytesMax;
  }

  get calls(): number {
    return this.#calls;
  }

  /** Calls rejected since startup. */
  get refused(): number {
    return this.#refused;
  }

  /**
   * Admits a call of this size, or throws OVERLOADED. After success, call `leave` with the same byte count when the
   * call ends.
   */
  enter(call: Admitted, bytes: number): void {
    this.expectServed(call);
    if (!this.#hasCapacity(call.priority, bytes)) this.#refuse();
    this.#calls++;
    this.#bytes += bytes;
  }

  /**
   * Charges the heap memory of an admitted call's input, or throws OVERLOADED. After success, pass the same
   * `inputBytes` to `leave`.
   */
  chargeInput(inputBytes: number): void {
    if (inputBytes > SMALL_INPUT_BYTES && this.#inputBytes >= this.#inputBytesMax) this.#refuse();
    this.#inputBytes += inputBytes;
  }

  leave(bytes: number, inputBytes = 0): void {
    this.#inputBytes -= inputBytes;
    this.#calls--;
    this.#bytes -= bytes;
    this.#sharedError = undefined;
  }

  #refuse(): never {
    this.#refused++;
    // All rejected calls share one error object: see BoundedQueue.
    this.#sharedError ??= overloadedError(0);
    throw this.#sharedError;
  }

  #hasCapacity(priority: Priority, bytes: number): boolean {
    if (priority === 'heartbeat') return true;
    const share = SHARE_MAX[priority];
    return this.#calls < this.#callsMax * share && this.#bytes + bytes <= this.#bytesMax * share;
  }
}
