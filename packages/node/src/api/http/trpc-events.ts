/**
 * Serves a subscription of tRPC's `httpSubscriptionLink` directly on node:http, as server-sent events. tRPC's adapter
 * passes each line through five web streams, which more than doubles a viewer's memory and the cost of an event.
 */

import { type AnyTRPCRouter, callTRPCProcedure, getTRPCErrorShape, type TrackedEnvelope } from '@trpc/server';
import { isObject } from '../../common/is-object.ts';
import { type CallContext, streamOptionsOf, t } from '../calls/call-pipeline.ts';
import { trpcErrorOf } from '../calls/json-call.ts';
import type { Exchange } from './log-body.ts';
import type { StreamPings } from './stream-pings.ts';
import { StreamedResponse } from './streamed-response.ts';
import { readInputs, type TrpcRequest } from './trpc-request.ts';

interface Subscription {
  readonly router: AnyTRPCRouter;
  readonly pings: StreamPings;
  readonly ctx: CallContext;
  readonly call: TrpcRequest;
}

/** The headers of an event stream, beyond those of any streamed response. No proxy may store or compress it. */
export const EVENT_STREAM_HEADERS = { vary: 'origin', 'cache-control': 'no-store, no-transform' } as const;

export async function serveEvents(
  { request, response }: Exchange,
  { router, pings, ctx, call }: Subscription,
): Promise<void> {
  const stream = new StreamedResponse(response, 'text/event-stream');
  const [{ signal }, { ping, client }] = [stream, streamOptionsOf(ctx)];
  const [path, type] = [call.procedures[0]?.path ?? '', 'subscription' as const];
  const getRawInput = async () => resumed(await readInputs(request, call), call.lastEventId);
  const subscribing = callTRPCProcedure({ router, path, type, getRawInput, ctx, signal, batchIndex: 0 });
  // Once a subscriber has the headers, its subscription has begun.
  await Promise.allSettled([subscribing]);
  response.setHeaders(new Map(Object.entries(EVENT_STREAM_HEADERS)));
  // A write fails only when the client has left, which aborts the subscription too.
  const send = (text: string): Promise<void> => stream.write(text).catch(() => {});
  void send(named('connected', JSON.stringify(client)));
  const sendPing = (): boolean => response.writableNeedDrain || response.write(PING);
  using _pinging = pings.every(() => ping.intervalMs, sendPing);
  try {
    for await (const [id, data] of (await subscribing) as AsyncIterable<TrackedEnvelope<unknown>>) {
      await send(`data: ${JSON.stringify(data)}\nid: ${id}\n\n\n`);
      if (signal.aborted) return;
    }
    response.end(named('return'));
  } catch (thrown) {
    const error = trpcErrorOf(thrown);
    const shape = getTRPCErrorShape({ config: t._config, error, type, path, input: undefined, ctx });
    response.end(named('serialized-error', JSON.stringify(shape)));
  }
}

const named = (event: string, data = ''): string => `event: ${event}\ndata: ${data}\n\n\n`;
const PING = named('ping');

/** Adds the ID of the last event that the subscriber received to its input. */
function resumed(input: unknown, lastEventId: string | undefined): unknown {
  if (!lastEventId) return input;
  return isObject(input) ? { ...input, lastEventId } : (input ?? { lastEventId });
}
