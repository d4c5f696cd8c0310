/** Builds the context of a call. */

import type { IncomingMessage } from 'node:http';
import type { CallContext } from '../calls/call-pipeline.js';
import type { CallerContext } from './request-guard.js';

export type ServerContext = Pick<CallContext, 'clock' | 'gate' | 'log'>;
/** Where the responses and tails of a connection are charged. */
export type CallOutput = Pick<CallContext, 'responses' | 'paced'>;
type RequestContext = Pick<CallContext, 'abandonment' | 'traceparent' | 'deadlineMs' | 'bytes'>;

export function callContext(
  { clock, gate, log }: ServerContext,
  caller: CallerContext,
  request: RequestContext & CallOutput,
): CallContext {
  // Field by field: in Node.js 20, an object that begins with a spread gets a new hidden class each time.
  return {
    identity: caller.identity,
    address: caller.address,
    handlers: caller.handlers,
    refusal: caller.refusal,
    spend: caller.spend,
    abandonment: request.abandonment,
    traceparent: request.traceparent,
    deadlineMs: request.deadlineMs,
    bytes: request.bytes,
    responses: request.responses,
    paced: request.paced,
    clock,
    log,
    gate,
  };
}

/** Adds the `Idempotency-Key` of an HTTP request that holds so many calls. */
export function withIdempotencyHeader(
  context: CallContext,
  { headers }: IncomingMessage,
  calls = 1,
): CallContext {
  const value = headers['idempotency-key'];
  if (value === undefined) return context;
  return { ...context, idempotencyHeader: { value: String(value), isShared: calls > 1 } };
}
