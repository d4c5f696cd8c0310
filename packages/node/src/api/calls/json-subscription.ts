/** Declares a tRPC subscription, served over WebSockets and as server-sent events. It has no REST route. */

import { toMendlogError } from '@mendlog/core';
import { tracked } from '@trpc/server';
import { z } from 'zod';
import { type DeclaredPolicy, policyOf } from '../../protocol/call-policy.ts';
import { abandonmentOf } from '../../protocol/request-caller.ts';
import { type CallContext, t } from './call-pipeline.ts';
import { handleTrpc, type JsonCall, neverCalled, type TrpcCall, trpcErrorOf } from './json-call.ts';
import { jsonBytesOf } from './value-sizes.ts';

/** The events of a subscription. A subscriber resumes by passing the last event's `id` as `lastEventId`. */
type Events<Data> = AsyncIterable<{ readonly id: string; readonly data: Data }>;
type Tracked<Data> = AsyncIterable<ReturnType<typeof tracked<Data>>>;

interface Subscriber<Data> {
  readonly ctx: CallContext;
  readonly signal: AbortSignal;
  readonly take: (data: Data) => Data;
}

const RATE_LIMITED_MS = 250;
const LARGE_EVENT_BYTES = 64 * 1024;

/**
 * Declares a subscription, called as `subscription<Data>(take)(declaration)`. `take` must move the contents of an event
 * to a new object and leave the original empty, so that its memory can be freed (see paced()).
 */
export function subscription<Data>(take: (data: Data) => Data) {
  return <Input extends z.ZodType>(
    call: Pick<JsonCall<Input, never>, 'summary' | 'input'> &
      DeclaredPolicy<'subscription', z.output<Input>, 'local', 'custom'>,
  ) => {
    const declared = {
      ...call,
      ...policyOf<'subscription', 'local', 'custom'>('subscription', call),
      output: z.custom<Events<Data>>(),
    };
    const subscribe = async ({ signal, ...request }: TrpcCall & { readonly signal: AbortSignal }) => {
      const ctx = { ...request.ctx, abandonment: abandonmentOf(signal) };
      return paced((await handleTrpc(declared, { ...request, ctx })) as Events<Data>, { ctx, signal, take });
    };
    const built = t.procedure.input(call.input).subscription(neverCalled<Tracked<Data>>);
    const procedure: typeof built = Object.assign(subscribe, built);
    return Object.assign(procedure, { declared });
  };
}

/**
 * Yields the events, charges them to the connection's response budget, and keeps within the caller's rate limit.
 *
 * A suspended generator retains the last value that passed through it. To free that memory, `take` empties the event
 * that the upstream generators retain, and a large event is followed by an empty one, which replaces it in tRPC's
 * generators.
 */
export async function* paced<Data>(
  events: Events<Data>,
  { ctx, signal, take }: Subscriber<Data>,
): Tracked<Data> {
  try {
    for await (const { id, data } of events) {
      const bytes = jsonBytesOf(data);
      ctx.responses?.charge(bytes);
      yield tracked(id, take(data));
      if (bytes > LARGE_EVENT_BYTES) yield tracked(id, data);
      await withinRateLimit(ctx, signal);
    }
  } catch (thrown) {
    if (!signal.aborted) throw trpcErrorOf(thrown);
  }
}

/** Charges one request to the rate limiter, and waits while that is refused. Throws if the token is invalid. */
export async function withinRateLimit(ctx: CallContext, signal: AbortSignal): Promise<void> {
  while (!signal.aborted && isRateLimited(ctx)) await ctx.clock.pause(RATE_LIMITED_MS, signal);
}

/** Charges one request to the rate limiter, and returns whether that was refused. Throws if the token is invalid. */
function isRateLimited(ctx: CallContext): boolean {
  try {
    ctx.spend(0);
    return false;
  } catch (thrown) {
    if (toMendlogError(thrown).code !== 'RATE_LIMITED') throw thrown;
    return true;
  }
}
