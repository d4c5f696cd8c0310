/** What all calls have in common, whatever way they come: their context, the gate, and what becomes of errors. */

import { callerGone, MendlogError, toMendlogError } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';
import { startSpan } from '@mendlog/transport/tracing';
import { initTRPC, TRPCError } from '@trpc/server';
import { z } from 'zod';
import type { AdmissionControl } from '../access/admission-control.js';
import { audited, isAudited, logAudit } from '../access/audit-log.js';
import { RejectionDelay } from '../access/rejection-delay.js';
import type { Log } from '../common/log.js';
import { expectAllowed, type Identity, type Needs } from '../replication/protocol/identity.js';
import { type CallerAbandonment, RequestCaller } from '../replication/protocol/request-caller.js';
import { badInput, errorShapeOf } from './error-shape.js';

/** What answers each call, by its path, such as `hints.stats`. */
export type HandlerTable = ReadonlyMap<string, (input: unknown, caller: RequestCaller) => unknown>;

export interface CallContext {
  readonly clock: Clock;
  readonly answers: HandlerTable;
  readonly log: Log;
  readonly identity: Identity;
  /** The span that the call is a part of. */
  readonly traceparent?: string | undefined;
  /** From where the request came. */
  readonly address?: string | undefined;
  /** Why nothing is done for whoever asks. */
  readonly refusal?: MendlogError | undefined;
  /** Counts what is asked for. Throws RATE_LIMITED, and UNAUTHORIZED where the token has ended meanwhile. */
  readonly spend: (bytes: number) => void;
  /** Whether anybody waits for the answer still, as far as the way it came can tell. */
  readonly abandonment: CallerAbandonment;
  /** Of the request, as far as it is known. */
  readonly bytes: number;
  readonly gate: AdmissionControl;
  /** Until when the answer is waited for, in the time of `performance.now()`; Infinity where nobody has said. */
  readonly deadlineMs: number;
}

export interface Asked {
  /** Such as `hints.stats`. */
  readonly path: string;
  readonly input: unknown;
  /** In its place, where it has yet to be read: that happens only if there is room for it. */
  readonly readInput?: () => Promise<unknown>;
}

export interface Shapes {
  readonly input: z.ZodType;
  /** Of calls in JSON: what they answer is checked. */
  readonly output?: z.ZodType;
}

/**
 * Asked before anything is done for a call, the reading of its body included. Throws UNAUTHORIZED, FORBIDDEN and RATE_LIMITED.
 */
export function admit(ctx: CallContext, path: string, needs: Needs): void {
  const { identity, address, log, refusal, spend, bytes } = ctx;
  if (refusal !== undefined) throw refusal;
  try {
    expectAllowed(identity, needs);
  } catch (thrown) {
    // No oftener than its limits let the token ask.
    if (identity.token !== undefined && isAudited({ path, identity })) {
      spend(bytes);
      logAudit(log, { path, input: undefined, identity, address }, thrown);
    }
    throw thrown;
  }
  spend(bytes);
}

const refusals = new RejectionDelay();

/** The same over HTTP, where callers do not pace themselves. */
export async function admitRequest(ctx: CallContext, path: string, needs: Needs): Promise<void> {
  try {
    admit(ctx, path, needs);
  } catch (thrown) {
    if (thrown instanceof MendlogError && thrown.code === 'RATE_LIMITED') await refusals.wait();
    throw thrown;
  }
}

/**
 * Answers a call that its caller may make. Throws OVERLOADED where there is no room for it, REQUEST_TIMEOUT where nobody waits
 * for it, and BAD_REQUEST. A MendlogError of the call, also one that came from another node, is thrown as it is. What
 * nobody foresaw is logged: the caller gets to see no more than that.
 */
export async function handleAdmitted(
  ctx: CallContext,
  { path, input, readInput }: Asked,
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
  if (caller.isCancelled) throw callerGone();
  gate.enter(path, bytes);
  let failure: MendlogError | undefined;
  try {
    const read = compiled(shapes.input).safeParse(readInput === undefined ? input : await readInput());
    if (!read.success) throw badInput(read.error);
    const answer = await answerOf(ctx, path, read.data, caller);
    return shapes.output === undefined ? answer : fitting(shapes.output, answer);
  } catch (thrown) {
    // What tRPC has found wrong with the request.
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

/** What the process answers, or a promise of it. Throws NOT_FOUND where it has no answer to such calls. */
function answerOf(
  { answers, identity, address, log }: CallContext,
  path: string,
  input: unknown,
  caller: RequestCaller,
): unknown {
  const answer = answers.get(path);
  if (answer === undefined)
    throw new MendlogError('NOT_FOUND', 'this process is a gateway and holds no replica');
  if (!isAudited({ path, identity })) return answer(input, caller);
  return audited(log, { path, input, identity, address }, () => answer(input, caller));
}

/** An answer as its schema has it. One that does not fit is a fault of ours, not of the caller. */
function fitting(schema: z.ZodType, answer: unknown): unknown {
  const result = compiled(schema).safeParse(answer);
  if (result.success) return result.data;
  throw new Error('an answer does not fit its schema', { cause: result.error });
}

const compiledSchemas = new WeakMap<z.ZodType, z.ZodType>();

/** When it is first used: most never are. */
function compiled(schema: z.ZodType): z.ZodType {
  const known = compiledSchemas.get(schema);
  if (known !== undefined) return known;
  const made = z.compile(schema);
  compiledSchemas.set(schema, made);
  return made;
}

export const t = initTRPC.context<CallContext>().create({
  isDev: false,
  errorFormatter: ({ shape, error }) => ({ ...shape, data: { ...shape.data, mendlog: errorShapeOf(error) } }),
});
