/** The steps that all calls share, on any transport: context, admission control and error handling. */

import { type ErrorShape, LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { requestAbandoned } from '@mendlog/core/quorum';
import type { Turns } from '@mendlog/transport/in-slices';
import type { Runtime } from '@mendlog/transport/runtime';
import { startSpan } from '@mendlog/transport/tracing';
import { initTRPC, type TRPCDefaultErrorShape, TRPCError } from '@trpc/server';
import { z } from 'zod';
import type { Log } from '../../common/log.ts';
import type { CallPolicy } from '../../protocol/call-policy.ts';
import { expectAllowed, type Identity } from '../../protocol/identity.ts';
import { type CallerAbandonment, RequestCaller, type TailPacing } from '../../protocol/request-caller.ts';
import { audited, auditFields, logAudit } from '../access/audit-log.ts';
import { isNotSynced, lapseFor } from '../access/token-lease.ts';
import type { CallGate } from '../overload/admission-control.ts';
import { RejectionDelay } from '../overload/rejection-delay.ts';
import type { ResponseSink } from '../overload/response-budget.ts';
import { badInput, errorShapeOf } from './error-shape.ts';
import { heapBytesOf, jsonBytesOf } from './value-sizes.ts';
import {
  type ConditionHeader,
  type IdempotencyHeader,
  type Preconditions,
  unsupportedCondition,
  withHeaderKey,
} from './write-headers.ts';

/** Handlers by procedure path, such as `hints.stats`. */
export type HandlerTable = ReadonlyMap<string, (input: unknown, caller: RequestCaller) => unknown>;

export interface CallContext {
  readonly clock: Pick<Runtime, 'now' | 'nextIteration' | 'pause'>;
  readonly handlers: HandlerTable;
  readonly log: Log;
  readonly identity: Identity;
  /** The W3C trace context of the caller's span. */
  readonly traceparent?: string | undefined;
  readonly idempotencyHeader?: IdempotencyHeader | undefined;
  /** Set if the HTTP request has this header. A mutation is then refused, unless it comes with `preconditions`. */
  readonly conditionHeader?: ConditionHeader | undefined;
  /** The caller's IP address. */
  readonly address?: string | undefined;
  /** The authentication error, if any. Every call fails with it. */
  readonly refusal?: MendlogError | undefined;
  /** Charges the rate limiter. Throws RATE_LIMITED, or UNAUTHORIZED if the token is no longer valid. */
  readonly spend: (bytes: number) => void;
  /** Reports that a call was refused. Set only for an anonymous caller. */
  readonly noteRefusal?: (() => void) | undefined;
  /** Signals that the caller has stopped waiting, if the transport can detect that. */
  readonly abandonment: CallerAbandonment;
  /** For an event stream, the least time between its pings. */
  readonly pingMs?: number;
  /** The request size, if known. */
  readonly bytes: number;
  readonly gate: CallGate;
  /** Accounts for the memory of unsent responses. Absent on binary connections, whose transport bounds it. */
  readonly responses?: ResponseSink | undefined;
  /** Set if the transport would serialize a response with long lists at once (http/stand-ins.ts). */
  readonly standIns?: { add(turns: Turns, response: object, admit: () => void): Promise<string> };
  /** The caller's deadline on the `performance.now()` clock, or Infinity if there is none. */
  readonly deadlineMs: number;
  /** Applies backpressure to a tail's pages. Set only on connections that can carry tails. */
  readonly paced?: TailPacing | undefined;
}

export interface CallRequest {
  /** The procedure path, such as `hints.stats`. */
  readonly path: string;
  readonly input: unknown;
  /** Reads the input lazily, in place of `input`. Called only if the call is admitted. */
  readonly readInput?: () => Promise<unknown>;
  /** Added to the validated input, for a handler that honours them. */
  readonly preconditions?: Preconditions | undefined;
}

export interface Declaration extends CallPolicy {
  readonly input: z.ZodType;
  /** Validates the response. Only JSON calls have one. */
  readonly output?: z.ZodType;
  readonly guard?: Guard<unknown>['guard'];
}

export interface Guard<Input> {
  /**
   * May refuse a call over REST or tRPC before its handler runs. `ask` makes another call for the same caller. Binary
   * connections are exempt: they carry forwarded calls, and those of Mendlog's own tools.
   */
  guard?(input: Input, ask: (path: string, input: unknown) => unknown): Promise<void>;
}

/**
 * Checks a call's authentication, permission and rate limit, before its body is read. Throws UNAUTHORIZED, FORBIDDEN,
 * RATE_LIMITED and UNAVAILABLE.
 */
export function admit(ctx: CallContext, path: string, policy: CallPolicy): void {
  const { identity, address, log, refusal, spend, bytes } = ctx;
  // A token that cannot be checked yet makes its caller anonymous, which is enough for health calls.
  if (refusal !== undefined && !(policy.needs === 'nothing' && isNotSynced(refusal))) throw refusal;
  if (policy.isProbe) return;
  try {
    expectAllowed(identity, policy.needs);
  } catch (thrown) {
    ctx.noteRefusal?.();
    // Charge first, so that the rate limit also bounds audit log lines.
    if (identity.token !== undefined && policy.audit !== false) {
      spend(bytes);
      logAudit(log, { path, fields: {}, identity, address }, thrown);
    }
    throw thrown;
  }
  spend(bytes);
  if (identity.expectServed === undefined || !policy.needsLease) return;
  // Check membership before the token lease. A removed node fails both checks, but only the membership error makes a
  // client stop using the node.
  ctx.gate.expectServed(policy);
  identity.expectServed();
}

/**
 * Checks the caller's token again. While a call waits for its body or for a query slot, the token can expire or be
 * revoked, and this process's token lease can lapse.
 */
function expectStillAdmitted({ identity }: CallContext, policy: CallPolicy): void {
  if (policy.isProbe) return;
  const lapse = lapseFor(identity);
  if (lapse !== undefined && policy.needsLease) throw lapse;
}

const rejectionDelay = new RejectionDelay();

/** Like admit(), but delays RATE_LIMITED, because HTTP clients do not pace themselves. */
export async function admitRequest(ctx: CallContext, path: string, policy: CallPolicy): Promise<void> {
  try {
    admit(ctx, path, policy);
  } catch (thrown) {
    if (thrown instanceof MendlogError && thrown.code === 'RATE_LIMITED') await rejectionDelay.wait();
    throw thrown;
  }
}

/**
 * Executes an authorized call. Throws OVERLOADED if it or its response is over a limit, REQUEST_TIMEOUT if the
 * caller has stopped waiting, BAD_REQUEST, and the token errors of admit(). A MendlogError from the handler or
 * another node is rethrown unchanged. Unexpected errors are logged, and the caller sees only a generic message.
 */
export async function handleAdmitted(
  ctx: CallContext,
  { path, input, readInput, preconditions }: CallRequest,
  declared: Declaration,
): Promise<unknown> {
  const { gate, bytes, responses } = ctx;
  const { identity, traceparent: parent } = ctx;
  const span = parent && startSpan(path, { kind: 'server', parent });
  const traceparent = span ? span.traceparent : parent;
  const caller = new RequestCaller(ctx.abandonment, ctx.deadlineMs, {
    clock: ctx.clock,
    identity,
    traceparent,
    paced: ctx.paced,
  });
  if (caller.isCancelled) throw requestAbandoned();
  gate.enter(declared, bytes);
  let failure: MendlogError | undefined;
  const isQuery = declared.type === 'query';
  let hasSlot = false;
  let inputBytes = 0;
  try {
    if (ctx.conditionHeader !== undefined && !isQuery && preconditions === undefined)
      throw unsupportedCondition(ctx.conditionHeader);
    const given = readInput === undefined ? input : await readInput();
    if (!identity.isPeer) inputBytes = chargeInput(gate, given);
    const header = declared.takesIdempotencyKey ? ctx.idempotencyHeader : undefined;
    const valid = validateInput(declared.input, header === undefined ? given : withHeaderKey(given, header));
    if (declared.takesSlot) {
      hasSlot = true;
      const slot = gate.queries.acquire(identity.token?.id ?? ctx.address ?? '');
      if (slot !== undefined) await waitFor(slot, ctx, caller);
      responses?.expectRoom(0);
    }
    expectStillAdmitted(ctx, declared);
    if (declared.guard !== undefined && responses !== undefined)
      await declared.guard(valid, (path, input) => invokeHandler(ctx, { path, input, audit: false }, caller));
    const whole = preconditions === undefined ? valid : Object.assign({ preconditions }, valid);
    const response = await invokeHandler(ctx, { path, input: whole, audit: declared.audit }, caller);
    const output = declared.output === undefined ? response : validateResponse(declared.output, response);
    // A WebSocket's charge ends once nothing is queued, so it must not begin before the response is serialized.
    if (declared.hasLongLists && ctx.standIns !== undefined)
      return await ctx.standIns.add(ctx.clock, output as object, () =>
        chargeResponse(ctx, declared, response),
      );
    chargeResponse(ctx, declared, response);
    return output;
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
    if (hasSlot) gate.queries.release();
    gate.leave(bytes, inputBytes);
    if (span) span.end(failure);
  }
}

/**
 * Charges the heap size of a call's input to admission control, and returns that size. Throws BAD_REQUEST if the input
 * has too many values, and OVERLOADED. Call it before validation, which allocates an issue for each bad value.
 */
function chargeInput(gate: CallGate, input: unknown): number {
  const inputBytes = heapBytesOf(input, LIMITS.inputValuesMax);
  if (inputBytes === undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      `the input has more than ${LIMITS.inputValuesMax} values; a call takes at most ${LIMITS.batchRecordsMax} records`,
    );
  gate.chargeInput(inputBytes);
  return inputBytes;
}

/** Throws OVERLOADED, except for a mutation: that has taken effect, so its response is always sent. */
function chargeResponse({ responses }: CallContext, { type }: Declaration, response: unknown): void {
  if (responses === undefined) return;
  const bytes = jsonBytesOf(response);
  if (type === 'query') responses.expectRoom(bytes);
  responses.charge(bytes);
}

/** Parses a call's input with its schema. Throws BAD_REQUEST. */
function validateInput(schema: z.ZodType, input: unknown): unknown {
  const result = compiled(schema).safeParse(input);
  if (result.success) return result.data;
  throw badInput(result.error);
}

/**
 * Waits for a query slot. Throws REQUEST_TIMEOUT if the caller has stopped waiting meanwhile, and OVERLOADED if the
 * wait took too long.
 */
async function waitFor(slot: Promise<void>, { clock }: CallContext, caller: RequestCaller): Promise<void> {
  const sinceMs = clock.now();
  await slot;
  // Yield to the event loop. A query on local data may finish without any I/O, so a queue of them would delay
  // heartbeats and responses.
  await clock.nextIteration();
  if (caller.isCancelled) throw requestAbandoned();
  if (clock.now() - sinceMs > LIMITS.largeQueryWaitMsMax)
    throw new MendlogError('OVERLOADED', 'too many queries are waiting; retry later');
}

/** Returns the handler's result, which may be a promise. Throws NOT_FOUND if there is no handler. */
function invokeHandler(
  { handlers, identity, address, log }: CallContext,
  { path, input, audit }: CallRequest & Pick<CallPolicy, 'audit'>,
  caller: RequestCaller,
): unknown {
  const handler = handlers.get(path);
  if (handler === undefined)
    throw new MendlogError('NOT_FOUND', 'this process is a gateway and holds no replica');
  // A forwarded call is audited only by the node or gateway that first received it.
  const fields = identity.isPeer ? undefined : auditFields(audit, input);
  if (fields === undefined) return handler(input, caller);
  return audited(log, { path, fields, identity, address }, () => handler(input, caller));
}

/** Validates a response. A mismatch is an internal error, not the caller's. */
function validateResponse(schema: z.ZodType, response: unknown): unknown {
  const result = compiled(schema).safeParse(response);
  if (result.success) return result.data;
  throw new Error('a response does not match its schema', { cause: result.error });
}

const compiledSchemas = new WeakMap<z.ZodType, z.ZodType>();

/** Returns the compiled form of a schema. Compiles on first use, because most schemas are never used. */
function compiled(schema: z.ZodType): z.ZodType {
  return compiledSchemas.getOrInsertComputed(schema, () => z.compile(schema));
}

/** The `shape` of an error from `AppRouter`. */
export interface AppRouterError extends TRPCDefaultErrorShape {
  data: TRPCDefaultErrorShape['data'] & { mendlog: ErrorShape };
}

/** The pings of an event stream keep proxies from closing an idle one, and let its client notice a dead one. */
export function streamOptionsOf({ pingMs = 0 }: CallContext) {
  const intervalMs = Math.max(5000, pingMs);
  return { ping: { enabled: true, intervalMs }, client: { reconnectAfterInactivityMs: intervalMs + 10_000 } };
}

export const t = initTRPC.context<CallContext>().create({
  isDev: false,
  sse: ({ ctx }) => streamOptionsOf(ctx),
  errorFormatter: ({ shape, error }): AppRouterError => ({
    ...shape,
    data: { ...shape.data, mendlog: errorShapeOf(error) },
  }),
});
