/** Declares a tRPC subscription, served over WebSockets and as server-sent events. It has no REST route. */
import { LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { tracked } from '@trpc/server';
import { z } from 'zod';
import { abandonmentOf } from '../replication/protocol/request-caller.js';
import { type CallContext, t } from './call-pipeline.js';
import { type JsonCall, neverCalled, type TrpcCall, trpcErrorOf, trpcHandler } from './json-call.js';

/** A subscriber resumes by passing the last id as `lastEventId`. */
type Events<Data> = AsyncIterable<{ readonly id: string; readonly data: Data }>;
type Tracked<Data> = AsyncIterable<ReturnType<typeof tracked<Data>>>;

const RATE_LIMITED_MS = 250;

let open = 0;

/** `subscription<Data>()(declaration)`. */
export function subscription<Data>() {
  return <Input extends z.ZodType>(declared: Pick<JsonCall<Input, never>, 'summary' | 'needs' | 'input'>) => {
    const call = { ...declared, output: z.custom<Events<Data>>() };
    const handle = trpcHandler('subscription', call);
    const subscribe = async ({ signal, ...request }: TrpcCall & { readonly signal: AbortSignal }) => {
      const ctx = { ...request.ctx, abandonment: abandonmentOf(signal) };
      return paced((await handle({ ...request, ctx })) as Events<Data>, ctx, signal);
    };
    const built = t.procedure.input(call.input).subscription(neverCalled<Tracked<Data>>);
    const procedure: typeof built = Object.assign(subscribe, built);
    return Object.assign(procedure, { declared: { type: 'subscription', ...call } as const });
  };
}

/** Sends events no faster than the subscriber reads them and its rate limit allows, while its token is valid. */
async function* paced<Data>(events: Events<Data>, ctx: CallContext, signal: AbortSignal): Tracked<Data> {
  try {
    if (++open > LIMITS.jsonSubscriptionsMax)
      throw new MendlogError('OVERLOADED', `too many subscriptions (limit ${LIMITS.jsonSubscriptionsMax})`);
    for await (const { id, data } of events) {
      while (!signal.aborted && isRateLimited(ctx)) await systemRuntime.pause(RATE_LIMITED_MS, signal);
      yield tracked(id, data);
      await ctx.untilWritable?.(signal);
    }
  } catch (thrown) {
    if (!signal.aborted) throw trpcErrorOf(thrown);
  } finally {
    open--;
  }
}

/** Charges one request. Throws if the token is no longer valid. */
function isRateLimited(ctx: CallContext): boolean {
  try {
    ctx.spend(0);
    return false;
  } catch (thrown) {
    if (toMendlogError(thrown).code !== 'RATE_LIMITED') throw thrown;
    return true;
  }
}
