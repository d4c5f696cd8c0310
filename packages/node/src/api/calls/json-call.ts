/**
 * Declares a JSON call once: its input, output, policy and REST route. The result is also a tRPC procedure for
 * standard clients. Its handler is in a separate table of the same shape (Handlers).
 */
import { type ErrorCode, MendlogError } from '@mendlog/core';
import { getTRPCErrorFromUnknown, TRPCError } from '@trpc/server';
import { z } from 'zod';
import { isObject } from '../../common/is-object.ts';
import {
  type CallPolicy,
  type CallType,
  type DeclaredPolicy,
  policyOf,
  type Route,
  type Scope,
} from '../../protocol/call-policy.ts';
import {
  admitRequest,
  type CallContext,
  type Declaration,
  type Guard,
  handleAdmitted,
  t,
} from './call-pipeline.ts';
import { trpcCodeOf } from './error-shape.ts';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
/** A REST route: an HTTP method and a path, in which `:name` stands for one path segment. */
export type Place = `${Method} /${string}`;

export interface JsonCall<Input extends z.ZodType, Output extends z.ZodType> extends Guard<z.output<Input>> {
  /** The REST route. Calls without one are available only over tRPC. */
  readonly at?: Place;
  readonly alsoAt?: Place;
  /** The input field that receives the lines of a plain-text body. Other fields come from the query. */
  readonly linesAs?: string;
  /** Whether the route addresses a key, and so has `ETag`, `If-Match` and `If-None-Match` (http/etag-conditions.ts). */
  readonly hasEntityTag?: true;
  readonly summary: string;
  readonly input: Input;
  readonly output: Output;
  /** The HTTP status of a successful response. Defaults to 200. */
  readonly status?: number;
  /** Computes the status from the response. */
  readonly statusOf?: (response: unknown) => number;
  /** JSON schemas of the internal partitions that the call refuses to change, for the OpenAPI document. */
  readonly refusedPartitions?: readonly object[];
  /** Errors in addition to those of every route (http/problem-details.ts). */
  readonly errors?: readonly ErrorCode[];
}

/** The policies of the calls that report on the cluster or change it, in the process that receives them. */
export const OBSERVE = { needs: 'observe', route: 'local', scope: 'cluster' } as const;
export const OPERATE = { ...OBSERVE, needs: 'operate' } as const;

/** Marks a response that REST sends as plain text instead of JSON. */
export const Text = z.string();

export interface TrpcCall {
  readonly ctx: CallContext;
  readonly path: string;
  readonly getRawInput: () => Promise<unknown>;
}

/**
 * Handles a tRPC call the same way as a REST call. This bypasses tRPC's middlewares, each of which copies the
 * call and its context property by property, which costs more than storing the record.
 */
export async function handleTrpc(
  declared: Declaration,
  { ctx, path, getRawInput }: TrpcCall,
): Promise<unknown> {
  try {
    await admitRequest(ctx, path, declared);
    const readInput = inputReaderOf(declared, getRawInput);
    return await handleAdmitted(ctx, { path, input: undefined, readInput }, declared);
  } catch (thrown) {
    throw trpcErrorOf(thrown);
  }
}

function inputReaderOf(declared: Declaration, read: TrpcCall['getRawInput']): TrpcCall['getRawInput'] {
  // A probe has no input, and needs no token. Waiting for its body would let anyone occupy the node's capacity.
  if (declared.isProbe) return async () => undefined;
  return isPaged(declared) ? async () => pageInputOf(await read()) : read;
}

export function trpcErrorOf(thrown: unknown): TRPCError {
  if (!(thrown instanceof MendlogError)) return getTRPCErrorFromUnknown(thrown);
  // Standard clients expect zod's issues as the message.
  const { message } = thrown.cause instanceof z.ZodError ? thrown.cause : thrown;
  return new TRPCError({ code: trpcCodeOf(thrown), message, cause: thrown });
}

/** A placeholder resolver: the tRPC procedure only supplies its definition and types. */
export function neverCalled<Output>(): Output {
  throw new TypeError('the placeholder resolver must not be called');
}

export type JsonDeclaration<
  Type = CallType,
  Input extends z.ZodType = z.ZodType,
  Output extends z.ZodType = z.ZodType,
  R = Route,
  S = Scope,
> = JsonCall<Input, Output> & CallPolicy<Type, R, S>;

export function query<Input extends z.ZodType, Output extends z.ZodType, R extends Route, S extends Scope>(
  call: JsonCall<Input, Output> & DeclaredPolicy<'query', z.output<Input>, R, S>,
) {
  const declared: JsonDeclaration<'query', Input, Output, R, S> = { ...call, ...policyOf('query', call) };
  const built = t.procedure.input(call.input).query(neverCalled<z.output<Output>>);
  const procedure: typeof built = Object.assign((request: TrpcCall) => handleTrpc(declared, request), built);
  return Object.assign(procedure, { declared });
}

export function mutation<Input extends z.ZodType, Output extends z.ZodType, R extends Route, S extends Scope>(
  call: JsonCall<Input, Output> & DeclaredPolicy<'mutation', z.output<Input>, R, S>,
) {
  const declared: JsonDeclaration<'mutation', Input, Output, R, S> = {
    ...call,
    ...policyOf('mutation', call),
  };
  const built = t.procedure.input(call.input).mutation(neverCalled<z.output<Output>>);
  const procedure: typeof built = Object.assign((request: TrpcCall) => handleTrpc(declared, request), built);
  return Object.assign(procedure, { declared });
}

/** Whether tRPC's clients offer an infinite query for this call. */
function isPaged({ type, input }: Declaration): boolean {
  return type === 'query' && input instanceof z.ZodObject && 'cursor' in input.shape;
}

/**
 * Returns the input as the call declares it: tRPC's infinite queries add `direction`, and may begin with a `cursor` of
 * null. Throws BAD_REQUEST for a request for the previous page.
 */
function pageInputOf(given: unknown): unknown {
  if (!isObject(given)) return given;
  const { direction = 'forward', cursor, ...input } = given;
  if (direction !== 'forward')
    throw new MendlogError(
      'BAD_REQUEST',
      'direction: expected "forward": a cursor leads only to the next page',
    );
  return cursor === null || cursor === undefined ? input : { ...input, cursor };
}
