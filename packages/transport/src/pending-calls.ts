/**
 * A connection's in-flight calls, bounded in number and bytes, each with a deadline. A subscription is a call
 * without a deadline that receives items before its final response.
 */

import { drainingError, MendlogError } from '@mendlog/core';
import { GRANT_DEFAULT, type Grant, isWithin } from './connection-limits.ts';
import { Deadlines } from './deadlines.ts';
import type { ResponseMessage } from './messages.ts';
import type { Runtime } from './runtime.ts';
import type { Lane } from './socket.ts';

export interface PendingCall {
  readonly id: number;
  readonly path: string;
  /** Size of the request. */
  readonly bytes: number;
  readonly timeoutMs: number;
  readonly lane: Lane;
  readonly mayAbandon?: boolean | undefined;
  readonly sentMs: number;
  deadlineMs: number;
  readonly resolve: (data: unknown) => void;
  readonly reject: (error: MendlogError) => void;
  /** Receives each item of a subscription. `bytes` is the item's cost in credit. */
  readonly onItem?: ((item: unknown, bytes: number) => void) | undefined;
}

interface PendingCallsOptions {
  readonly runtime: Runtime;
  /** Called for a call that was rejected while the node may still work on it. */
  readonly onGivenUp: (call: PendingCall) => void;
  /** Returns when a transfer on the connection last made progress. The timeout of a bulk call counts from then. */
  readonly progressMs: () => number;
}

/**
 * The maximum duration of a bulk call whose timeout is extended by the progress of transfers. The largest message needs
 * 70 s at 1 Mbit/s.
 */
const BULK_MS_MAX = 300_000;

export class PendingCalls {
  grant: Grant = GRANT_DEFAULT;
  readonly #options: PendingCallsOptions;
  readonly #url: string;
  readonly #calls = new Map<number, PendingCall>();
  readonly #deadlines: Deadlines<PendingCall>;
  #bytes = 0;
  #subscriptions = 0;

  constructor(url: string, options: PendingCallsOptions) {
    this.#url = url;
    this.#options = options;
    this.#deadlines = new Deadlines({
      runtime: options.runtime,
      inFlight: () => this.#calls.values(),
      onDue: (call) => this.#due(call),
    });
  }

  /** Throws OVERLOADED if a request of this size would exceed the in-flight limits that the server granted. */
  checkCapacity(bytes: number, lane: Lane): void {
    const full = !isWithin(
      this.grant,
      { calls: this.#calls.size - this.#subscriptions + 1, bytes: this.#bytes + bytes },
      lane === 'control',
    );
    if (full) throw new MendlogError('OVERLOADED', `too many calls in flight to ${this.#url}; retry later`);
  }

  add(call: PendingCall): void {
    this.#calls.set(call.id, call);
    this.#bytes += call.bytes;
    if (call.onItem !== undefined) this.#subscriptions++;
    if (call.deadlineMs < Number.POSITIVE_INFINITY) this.#deadlines.watch(call.deadlineMs, call.sentMs);
  }

  /** Whether any call, other than a subscription, is waiting for a response. */
  get isWaiting(): boolean {
    for (const { deadlineMs } of this.#calls.values()) if (deadlineMs < Number.POSITIVE_INFINITY) return true;
    return false;
  }

  /** The total size of the pending calls' requests. */
  get bytes(): number {
    return this.#bytes;
  }

  has(id: number): boolean {
    return this.#calls.has(id);
  }

  /** Delivers a response, or ignores it if the call has timed out. `bytes` is an item's cost in credit. */
  settle(response: ResponseMessage, bytes: number): void {
    if (response.type === 'item') {
      this.#calls.get(response.id)?.onItem?.(response.data, bytes);
      return;
    }
    const call = this.#take(response.id);
    if (response.type === 'refusal') call?.reject(MendlogError.fromShape(response.error));
    else call?.resolve(response.type === 'answer' ? response.data : undefined);
  }

  /** Removes a call without settling it. Returns whether it was pending. */
  drop(id: number): boolean {
    return this.#take(id) !== undefined;
  }

  /** Rejects the calls whose path matches `isMeant` with CONNECTION_LOST, if they may be abandoned. */
  abandon(isMeant: (path: string) => boolean, why: string): void {
    for (const call of [...this.#calls.values()])
      if (call.mayAbandon !== false && isMeant(call.path)) this.#giveUp(call, `${this.#url} ${why}`);
  }

  #due(call: PendingCall): void {
    const { path, lane, sentMs, timeoutMs } = call;
    const nowMs = this.#options.runtime.now();
    if (lane === 'bulk')
      call.deadlineMs = Math.min(this.#options.progressMs() + timeoutMs, sentMs + BULK_MS_MAX);
    if (call.deadlineMs > nowMs) this.#deadlines.watch(call.deadlineMs, nowMs);
    else this.#giveUp(call, `${this.#url} did not respond to ${path} in ${Math.round(timeoutMs)} ms`);
  }

  #giveUp(call: PendingCall, why: string): void {
    this.#fail(call.id, new MendlogError('CONNECTION_LOST', why));
    this.#options.onGivenUp(call);
  }

  #fail(id: number, error: MendlogError): void {
    this.#take(id)?.reject(error);
  }

  /** Rejects the calls that a draining server did not accept. */
  failAfter(lastAcceptedId: number): void {
    for (const id of [...this.#calls.keys()])
      if (id > lastAcceptedId) this.#fail(id, drainingError('UNREACHABLE'));
  }

  failAll(code: 'CLOSED' | 'CONNECTION_LOST', message: string): void {
    this.#deadlines.stop();
    for (const id of [...this.#calls.keys()]) this.#fail(id, new MendlogError(code, message));
  }

  #take(id: number): PendingCall | undefined {
    const call = this.#calls.get(id);
    if (call === undefined) return undefined;
    this.#calls.delete(id);
    this.#bytes -= call.bytes;
    if (call.onItem !== undefined) this.#subscriptions--;
    return call;
  }
}
