/** The steps that all calls share, on any transport: context, admission control and error handling. */

import { MendlogError, requestAbandoned, toMendlogError } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';
import { startSpan } from '@mendlog/transport/tracing';
import { initTRPC, TRPCError } from '@trpc/server';
import { z } from 'zod';
import type { CallGate } from '../access/admission-control.js';
import { audited, isAudited, logAudit } from '../access/audit-log.js';
import { RejectionDelay } from '../access/rejection-delay.js';
import { isNotSynced, needsLease } from '../access/token-lease.js';
import type { Log } from '../common/log.js';
import { expectAllowed, type Identity, type Needs } from '../replication/protocol/identity.js';
import { type CallerAbandonment, RequestCaller } from '../replication/protocol/request-caller.js';
import { badInput, errorShapeOf } from './error-shape.js';

/** Handlers by procedure path, such as `hints.stats`. */
export type HandlerTable = ReadonlyMap<string, (input: unknown, caller: RequestCaller) => unknown>;

export interface CallContext {
  readonly clock: Clock;
  readonly handlers: HandlerTable;
  readonly log: Log;
  readonly identity: Identity;
  /** The parent span. */
  readonly traceparent?: string | undefined;
  /** The caller's IP address. */
  readonly address?: string | undefined;
  /** The authentication error, if any. Every call fails with it. */
  readonly refusal?: MendlogError | undefined;
  /** Charges the rate limiter. Throws RATE_LIMITED, or UNAUTHORIZED if the token is no longer valid. */
  readonly spend: (bytes: number) => void;
  /** Signals that the caller has stopped waiting, if the transport can detect that. */
  readonly abandonment: CallerAbandonment;
  /** The request size, if known. */
  readonly bytes: number;
  readonly gate: CallGate;
  /** The caller's deadline on the `performance.now()` clock, or Infinity if there is none. */
  readonly deadlineMs: number;
  /** Resolves when the connection can take more output. Set if the transport does not wait by itself. */
  readonly untilWritable?: (signal: AbortSignal) => Promise<void>;
}

export interface CallRequest {
  /** Such as `hints.stats`. */
  readonly path: string;
  readonly input: unknown;
  /** Reads the input lazily, in place of `input`. Called only if the call is admitted. */
  readonly readInput?: () => Promise<unknown>;
}

export interface Shapes {
  readonly input: z.ZodType;
  /** Validates the response. Only JSON calls have one. */
  readonly output?: z.ZodType;
}

/** Runs before even the body is read. Throws UNAUTHORIZED, FORBIDDEN, RATE_LIMITED and UNAVAILABLE. */
export function admit(ctx: CallContext, path: string, needs: Needs): void {
  const { identity, address, log, refusal, spend, bytes } = ctx;
  // A token that cannot be checked yet makes its caller anonymous, which is enough for health calls.
  if (refusal !== undefined && !(needs === 'nothing' && isNotSynced(refusal))) throw refusal;
  // A load balancer's health checks must not compete with the callers behind it.
  if (path === 'cluster.health') return;
  try {
    expectAllowed(identity, needs);
  } catch (thrown) {
    // Charge first, so that the rate limit also bounds audit log lines.
    if (identity.token !== undefined && isAudited({ path, identity })) {
      spend(bytes);
      logAudit(log, { path, input: undefined, identity, address }, thrown);
    }
    throw thrown;
  }
  spend(bytes);
  if (identity.expectServed !== undefined && needsLease(path, needs)) identity.expectServed();
}

const rejectionDelay = new RejectionDelay();

/** Like admit(), but delays RATE_LIMITED, because HTTP clients do not pace themselves. */
export async function admitRequest(ctx: CallContext, path: string, needs: Needs): Promise<void> {
  try {
    admit(ctx, path, needs);
  } catch (thrown) {
    if (thrown instanceof MendlogError && thrown.code === 'RATE_LIMITED') await rejectionDelay.wait();
    throw thrown;
  }
}

/**
 * Executes an authorized call. Throws OVERLOADED if admission control rejects it, REQUEST_TIMEOUT if the
 * caller has stopped waiting, and BAD_REQUEST. A MendlogError from the handler or another node is rethrown
 * unchanged. Unexpected errors are logged, and the caller sees only a generic message.
 */
export async function handleAdmitted(
  ctx: CallContext,
  { path, input, readInput }: CallRequest,
  shapes: Shapes,
): Promise<unknown> {
  const { gate, bytes } = ctx;
  const { identity, traceparent: parent } = ctx;
  const span = parent && startSpan(path, { kind: 'server', parent });
  const traceparent = span ? span.traceparent : parent;
  const caller = new RequestCaller(ctx.abandonment, ctx.deadlineMs, {
    clock: ctx.clock,
    identity,
    traceparent,
  });
  if (caller.isCancelled) throw requestAbandoned();
  gate.enter(path, bytes);
  let failure: MendlogError | undefined;
  try {
    const read = compiled(shapes.input).safeParse(readInput === undefined ? input : await readInput());
    if (!read.success) throw badInput(read.error);
    const response = await invokeHandler(ctx, path, read.data, caller);
    return shapes.output === undefined ? response : validateResponse(shapes.output, response);
  } catch (thrown) {
    // tRPC rejected the request.
    if (thrown instanceof TRPCError) {
      failure = MendlogError.fromShape(errorShapeOf(thrown));
      throw thrown;
    }
    const cause = toMendlogError(thrown);
    failure = cause;
    if (cause.code !== 'INTERNAL') throw cause;
    ctx.log.warn('a procedure failed', { path, error: thrown });
    throw thrown;
  } finally {
    gate.leave(bytes);
    if (span) span.end(failure);
  }
}

/** Returns the handler's result, which may be a promise. Throws NOT_FOUND if there is no handler. */
function invokeHandler(
  { handlers, identity, address, log }: CallContext,
  path: string,
  input: unknown,
  caller: RequestCaller,
): unknown {
  const handler = handlers.get(path);
  if (handler === undefined)
    throw new MendlogError('NOT_FOUND', 'this process is a gateway and holds no replica');
  if (!isAudited({ path, identity })) return handler(input, caller);
  return audited(log, { path, input, identity, address }, () => handler(input, caller));
}

/** Validates a response. A mismatch is an internal error, not the caller's. */
function validateResponse(schema: z.ZodType, response: unknown): unknown {
  const result = compiled(schema).safeParse(response);
  if (result.success) return result.data;
  throw new Error('a response does not match its schema', { cause: result.error });
}

const compiledSchemas = new WeakMap<z.ZodType, z.ZodType>();

/** Compiles on first use, because most schemas are never used. */
function compiled(schema: z.ZodType): z.ZodType {
  const known = compiledSchemas.get(schema);
  if (known !== undefined) return known;
  const result = z.compile(schema);
  compiledSchemas.set(schema, result);
  return result;
}

export const t = initTRPC.context<CallContext>().create({
  isDev: false,
  // Keeps proxies from closing an idle subscription, and lets its client notice a dead one.
  sse: { ping: { enabled: true, intervalMs: 5000 }, client: { reconnectAfterInactivityMs: 15_000 } },
  errorFormatter: ({ shape, error }) => ({ ...shape, data: { ...shape.data, mendlog: errorShapeOf(error) } }),
});
