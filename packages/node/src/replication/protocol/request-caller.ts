/** Who waits for the answer to a request, and what is left of that time for the calls that it makes of other nodes. */

import { setMaxListeners } from 'node:events';
import { type Caller, callerGone } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';
import { type Identity, OWNER } from './identity.js';

/** What the way that a request came by can tell of who waits. */
export interface CallerAbandonment {
  readonly isAbandoned: boolean;
  /** Aborts when nobody waits any more, where anybody can say so. It may be made when it is asked for. */
  readonly signal: AbortSignal | undefined;
}

export class RequestCaller implements Caller {
  /** The clock that the deadline refers to. */
  readonly clock: Clock;
  readonly abandonment: CallerAbandonment | undefined;
  readonly deadlineMs: number;
  /** Who asks: this process itself unless told. */
  readonly identity: Identity;
  /** The span that what it asks for is a part of. */
  readonly traceparent: string | undefined;

  /**
   * Undefined: nobody can say that nobody waits any more. The deadline is one of `performance.now()`; Infinity where
   * the caller waits as long as the node lets it.
   */
  constructor(
    abandonment: CallerAbandonment | undefined,
    deadlineMs: number,
    {
      clock,
      identity = OWNER,
      traceparent,
    }: { clock: Clock; identity?: Identity; traceparent?: string | undefined },
  ) {
    this.clock = clock;
    this.abandonment = abandonment;
    this.deadlineMs = deadlineMs;
    this.identity = identity;
    this.traceparent = traceparent;
  }

  /** Aborts when nobody waits any more; undefined where nobody can say so. To be asked for where it is used only. */
  get signal(): AbortSignal | undefined {
    return this.abandonment?.signal;
  }

  get isCancelled(): boolean {
    return this.abandonment?.isAbandoned === true || this.clock.now() >= this.deadlineMs;
  }
}

/** Of a request whose signal is there anyway. */
export function abandonmentOf(signal: AbortSignal): CallerAbandonment {
  return {
    signal,
    get isAbandoned() {
      return signal.aborted;
    },
  };
}

/** A caller inside this process that neither cancels nor has a deadline. */
export const LOCAL_CALLER = new RequestCaller(undefined, Number.POSITIVE_INFINITY, {
  clock: { now: () => 0 },
});

/** Milliseconds until the deadline, `mostMs` where it is further away. Throws REQUEST_TIMEOUT where it has passed. */
export function timeLeftMs(clock: Clock, deadlineMs: number, mostMs: number): number {
  const leftMs = deadlineMs - clock.now();
  if (leftMs <= 0) throw callerGone();
  return Math.min(leftMs, mostMs);
}

interface ForwardOptions {
  readonly signal?: AbortSignal;
  /** The connection has a time-out of its own. */
  readonly timeoutMs?: number;
  readonly traceparent?: string | undefined;
}

/** What makes a call to another node end with the caller that it is made for. Throws REQUEST_TIMEOUT where it has gone. */
export function forwardedFor(caller: RequestCaller): ForwardOptions {
  if (caller.isCancelled) throw callerGone();
  const { signal, deadlineMs, traceparent } = caller;
  // A listener for each call that is forwarded: they are bounded, and Node.js takes many for a leak.
  if (signal !== undefined) setMaxListeners(0, signal);
  return {
    traceparent,
    ...(signal === undefined ? {} : { signal }),
    ...(deadlineMs === Number.POSITIVE_INFINITY
      ? {}
      : { timeoutMs: timeLeftMs(caller.clock, deadlineMs, Number.POSITIVE_INFINITY) }),
  };
}
