/** Builds the context of a call. */

import type { IncomingMessage } from 'node:http';
import type { CallContext } from '../calls/call-pipeline.ts';
import type { CallerContext } from './authenticate-and-rate-limit.ts';

export type ServerContext = Pick<CallContext, 'clock' | 'gate' | 'log'>;
/** The hooks that bound the memory of a connection's unsent responses and tail pages. */
export type CallOutput = Pick<CallContext, 'responses' | 'paced'>;
type RequestContext = Pick<
  CallContext,
  'abandonment' | 'traceparent' | 'deadlineMs' | 'bytes' | 'conditionHeader'
>;

export function callContext(
  { clock, gate, log }: ServerContext,
  caller: CallerContext,
  request: RequestContext & CallOutput,
): CallContext {
  // Copy field by field: in Node.js 20, an object that begins with a spread gets a new hidden class each time.
  return {
    identity: caller.identity,
    address: caller.address,
    handlers: caller.handlers,
    refusal: caller.refusal,
    spend: caller.spend,
    noteRefusal: caller.noteRefusal,
    abandonment: request.abandonment,
    traceparent: request.traceparent,
    deadlineMs: request.deadlineMs,
    bytes: request.bytes,
    conditionHeader: request.conditionHeader,
    responses: request.responses,
    paced: request.paced,
    clock,
    log,
    gate,
  };
}

/**
 * Adds the request's `Idempotency-Key` header, if any, to the context. `calls` is the number of calls in the request,
 * which is more than 1 for a tRPC batch.
 */
export function withIdempotencyHeader(
  context: CallContext,
  { headers }: IncomingMessage,
  calls = 1,
): CallContext {
  const value = headers['idempotency-key'];
  if (value === undefined) return context;
  return { ...context, idempotencyHeader: { value: String(value), isShared: calls > 1 } };
}

/** Returns the context that the calls of one tRPC request share. */
export function trpcContext(context: CallContext, request: IncomingMessage, calls: number): CallContext {
  const shared = calls > 1 && context.bytes > 0 ? withSharedBody(context) : context;
  return withIdempotencyHeader(shared, request, calls);
}

/** Charges the body of a batch once, and not for each of its calls. It stays charged until the last call has ended. */
function withSharedBody(context: CallContext): CallContext {
  const { spend, gate } = context;
  let isSpent = false;
  let running = 0;
  return {
    ...context,
    spend(bytes) {
      spend(isSpent ? 0 : bytes);
      isSpent = true;
    },
    gate: {
      queries: gate.queries,
      expectServed: gate.expectServed,
      enter(call, bytes) {
        gate.enter(call, running === 0 ? bytes : 0);
        running++;
      },
      chargeInput: (inputBytes) => gate.chargeInput(inputBytes),
      leave: (bytes, inputBytes) => gate.leave(--running === 0 ? bytes : 0, inputBytes),
    },
  };
}
