/** The caller of a request: its identity, its cancellation, and the deadline for calls made on its behalf. */

import { type Caller, requestAbandoned } from '@mendlog/core/quorum';
import type { Cancellation } from '@mendlog/transport/abandonment';
import type { Clock } from '@mendlog/transport/runtime';
import type { FollowPage, FollowRequest } from '@mendlog/transport/tail';
import { type Identity, OWNER } from './identity.ts';

/** How a transport reports that the caller has stopped waiting. */
export interface CallerAbandonment {
  readonly aborted: boolean;
  /** Aborts when the caller stops waiting, if the transport can detect that. May be created lazily. */
  readonly signal: AbortSignal | undefined;
  /** A cheaper stand-in for `signal`, if the transport has one. */
  readonly cancellation?: Cancellation | undefined;
}

export type OpenPages = (query: FollowRequest, signal: AbortSignal | undefined) => AsyncIterable<FollowPage>;

/** Reads a tail's pages as fast as the caller's connection takes them. It may open the tail repeatedly. */
export type TailPacing = (
  open: OpenPages,
  query: FollowRequest,
  signal: AbortSignal | undefined,
) => AsyncIterable<FollowPage>;

const UNPACED: TailPacing = (open, query, signal) => open(query, signal);

export class RequestCaller implements Caller {
  /** The clock that the deadline refers to. */
  readonly clock: Clock;
  readonly abandonment: CallerAbandonment | undefined;
  readonly deadlineMs: number;
  /** Who makes the request. Defaults to this process itself, which has all permissions. */
  readonly identity: Identity;
  /** The parent span of the request. */
  readonly traceparent: string | undefined;
  readonly paced: TailPacing;

  /**
   * `abandonment` is undefined if cancellation cannot be detected. The deadline is a time on `clock`, or
   * Infinity if the caller waits as long as the node allows.
   */
  constructor(
    abandonment: CallerAbandonment | undefined,
    deadlineMs: number,
    {
      clock,
      identity = OWNER,
      traceparent,
      paced = UNPACED,
    }: {
      clock: Clock;
      identity?: Identity;
      traceparent?: string | undefined;
      paced?: TailPacing | undefined;
    },
  ) {
    this.clock = clock;
    this.abandonment = abandonment;
    this.deadlineMs = deadlineMs;
    this.identity = identity;
    this.traceparent = traceparent;
    this.paced = paced;
  }

  /** Aborts when the caller stops waiting, if detectable. May be created lazily: read it only if needed. */
  get signal(): AbortSignal | undefined {
    return this.abandonment?.signal;
  }

  /** Like `signal`, but without the cost of creating one. It is enough to cancel an RPC. */
  get cancellation(): Cancellation | undefined {
    return this.abandonment?.cancellation ?? this.signal;
  }

  /** Whether the request can share a call with those of other callers: it has neither a deadline nor a trace. */
  get mayShareCall(): boolean {
    return this.deadlineMs === Number.POSITIVE_INFINITY && this.traceparent === undefined;
  }

  get isCancelled(): boolean {
    if (this.abandonment?.aborted === true) return true;
    return this.deadlineMs !== Number.POSITIVE_INFINITY && this.clock.now() >= this.deadlineMs;
  }
}

/** The caller of a batch. It is cancelled only when all its callers are. */
export function combinedCaller(clock: Clock, callers: readonly RequestCaller[]): RequestCaller {
  const [first, second] = callers;
  if (first !== undefined && second === undefined) return first;
  const all = {
    get aborted() {
      return callers.every(({ isCancelled }) => isCancelled);
    },
    signal: undefined,
  };
  return new RequestCaller(all, Math.max(...callers.map(({ deadlineMs }) => deadlineMs)), { clock });
}

/** Wraps the abort signal of a request as a CallerAbandonment. */
export function abandonmentOf(signal: AbortSignal): CallerAbandonment {
  return {
    signal,
    get aborted() {
      return signal.aborted;
    },
  };
}

/** A caller inside this process that neither cancels nor has a deadline. */
export const LOCAL_CALLER = new RequestCaller(undefined, Number.POSITIVE_INFINITY, {
  clock: { now: () => 0 },
});

/** The time until the deadline, capped at `mostMs`. Throws REQUEST_TIMEOUT if the deadline has passed. */
export function timeLeftMs(clock: Clock, deadlineMs: number, mostMs: number): number {
  const leftMs = deadlineMs - clock.now();
  if (leftMs <= 0) throw requestAbandoned();
  return Math.min(leftMs, mostMs);
}

interface ForwardOptions {
  readonly signal?: Cancellation;
  /** The time left until the caller's deadline. If omitted, the connection's own timeout applies. */
  readonly timeoutMs?: number;
  readonly traceparent?: string | undefined;
}

/** Propagates a caller's deadline, signal and trace to an RPC. Throws REQUEST_TIMEOUT if it has cancelled. */
export function forwardedFor(caller: RequestCaller): ForwardOptions {
  if (caller.isCancelled) throw requestAbandoned();
  const { cancellation: signal, deadlineMs, traceparent } = caller;
  return {
    traceparent,
    ...(signal === undefined ? {} : { signal }),
    ...(deadlineMs === Number.POSITIVE_INFINITY
      ? {}
      : { timeoutMs: timeLeftMs(caller.clock, deadlineMs, Number.POSITIVE_INFINITY) }),
  };
}
