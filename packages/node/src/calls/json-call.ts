/**
 * A call in JSON, declared once: what it takes and answers, and where REST has it. It is a procedure of tRPC's too, for standard
 * clients. What answers it stands in a table of the same shape (Handlers).
 */
import { type ErrorCode, MendlogError } from '@mendlog/core';
import { getTRPCErrorFromUnknown, TRPCError } from '@trpc/server';
import { z } from 'zod';
import type { Needs } from '../replication/protocol/identity.js';
import { admitRequest, type CallContext, handleAdmitted, t } from './call-pipeline.js';
import { trpcCodeOf } from './error-shape.js';

type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';
/** `:name` stands for one path segment. */
export type Place = `${Method} /${string}`;

export interface JsonCall<Input extends z.ZodType, Output extends z.ZodType> {
  /** In REST; what has no place there only tRPC clients ask. */
  readonly at?: Place;
  readonly alsoAt?: Place;
  /** The part of the input that is the lines of the body, which is no JSON: what is left is in the query. */
  readonly linesAs?: string;
  readonly summary: string;
  /** What a token must allow for it; on which partitions is looked at by access/. */
  readonly needs: Needs;
  readonly input: Input;
  readonly output: Output;
  /** 200 unless told. */
  readonly status?: number;
  /** A status that depends on the answer. */
  readonly statusOf?: (answer: unknown) => number;
  /** Beside those that any route may answer with (problems.ts). */
  readonly errors?: readonly ErrorCode[];
}

/** What REST answers as it is, and not as JSON. */
export const Text = z.string();

interface AskedByTrpc {
  readonly ctx: CallContext;
  readonly path: string;
  readonly getRawInput: () => Promise<unknown>;
}

/**
 * Answers as REST does. tRPC's own function would pass the call through middlewares, each of which copies it and its context
 * property by property: that costs more than storing the record.
 */
function answering(call: JsonCall<z.ZodType, z.ZodType>) {
  return async ({ ctx, path, getRawInput }: AskedByTrpc) => {
    try {
      await admitRequest(ctx, path, call.needs);
      return await handleAdmitted(ctx, { path, input: undefined, readInput: getRawInput }, call);
    } catch (thrown) {
      if (!(thrown instanceof MendlogError)) throw getTRPCErrorFromUnknown(thrown);
      // Standard clients expect the issues of zod as the message.
      const { message } = thrown.cause instanceof z.ZodError ? thrown.cause : thrown;
      throw new TRPCError({ code: trpcCodeOf(thrown), message, cause: thrown });
    }
  };
}

/** A procedure of tRPC's lends its definition and its types, and is not called. */
function neverCalled<Output>(): Output {
  throw new TypeError('a call is answered by its declaration');
}

export function query<Input extends z.ZodType, Output extends z.ZodType>(call: JsonCall<Input, Output>) {
  const built = t.procedure.input(call.input).query(neverCalled<z.output<Output>>);
  const procedure: typeof built = Object.assign(answering(call), built);
  return Object.assign(procedure, { declared: { type: 'query', ...call } as const });
}

export function mutation<Input extends z.ZodType, Output extends z.ZodType>(call: JsonCall<Input, Output>) {
  const built = t.procedure.input(call.input).mutation(neverCalled<z.output<Output>>);
  const procedure: typeof built = Object.assign(answering(call), built);
  return Object.assign(procedure, { declared: { type: 'mutation', ...call } as const });
}
