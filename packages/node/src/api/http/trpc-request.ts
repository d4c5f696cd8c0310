/**
 * Serves the queries and mutations of tRPC's `httpLink` and `httpBatchLink` directly on node:http, with the router's own
 * procedures and error shapes. tRPC's adapter converts each request to a Fetch API request, which costs three times as
 * much as the rest of the call. trpc-events.ts does the same for subscriptions. The adapter serves streamed batches, and
 * unusual or malformed requests. trpc-request.slow.test.ts checks that the two give the same responses.
 */

import type { IncomingMessage } from 'node:http';
import { LIMITS, toMendlogError } from '@mendlog/core';
import { getTRPCErrorShape, TRPCError } from '@trpc/server';
import { getHTTPStatusCode } from '@trpc/server/http';
import { isObject } from '../../common/is-object.ts';
import { type Declaration, t } from '../calls/call-pipeline.ts';
import { errorShapeOf } from '../calls/error-shape.ts';
import { handleTrpc, trpcErrorOf } from '../calls/json-call.ts';
import { trpcContext } from './call-context.ts';
import { stringifyInSlices } from './large-json.ts';
import type { Exchange } from './log-body.ts';
import { offHeap } from './off-heap.ts';
import { retryAfterOf } from './problem-details.ts';
import { mediaTypeOf, readJsonBytes } from './request-body.ts';

export const TRPC_PATH = '/trpc/';

export interface TrpcRequest {
  readonly procedures: readonly { readonly path: string; readonly declared: Declaration }[];
  readonly isBatch: boolean;
  /** The `input` parameter of a GET. Undefined for a POST, whose input is the body. */
  readonly input: string | undefined;
  /** Where a subscription resumes. */
  readonly lastEventId?: string | undefined;
}

/** The inputs of a request's calls, by their index in the batch. */
type Inputs = Readonly<Record<number, unknown>>;

/** Matches the procedure paths, and a query string of printable ASCII without a fragment. */
const TARGET = /^\/trpc\/([\w.,]+)(\?[!"$-~]*)?$/;
const utf8 = new TextDecoder();

/** The JSON calls by path, such as `hints.stats`. */
export type Procedures = ReadonlyMap<string, Declaration>;

/** Returns the calls of an ordinary request, or undefined if the request is for tRPC's adapter. */
export function parseTrpcRequest(known: Procedures, request: IncomingMessage): TrpcRequest | undefined {
  const [, paths, query] = TARGET.exec(request.url ?? '') ?? [];
  if (paths === undefined || !isJsonRequest(request) || !isUnstreamed(request)) return undefined;
  const parameters = query === undefined ? undefined : new URLSearchParams(query);
  if (parameters?.has('connectionParams')) return undefined;
  const isBatch = parameters?.get('batch') === '1';
  const isGet = request.method === 'GET';
  const input = isGet ? (parameters?.get('input') ?? '') : undefined;
  const single = isGet && !isBatch ? known.get(paths) : undefined;
  if (single?.type === 'subscription')
    return {
      procedures: [{ path: paths, declared: single }],
      isBatch,
      input,
      lastEventId: lastEventIdOf(request, parameters),
    };
  // Any other GET calls only queries. A POST calls either queries or mutations.
  let type: Declaration['type'] | undefined = isGet ? 'query' : undefined;
  const procedures = [];
  for (const path of isBatch ? paths.split(',') : [paths]) {
    const declared = known.get(path);
    type ??= declared?.type;
    if (declared === undefined || declared.type !== type || type === 'subscription') return undefined;
    procedures.push({ path, declared });
  }
  return { procedures, isBatch, input };
}

function lastEventIdOf(
  { headers }: IncomingMessage,
  parameters: URLSearchParams | undefined,
): string | undefined {
  return (
    headers['last-event-id']?.toString() ??
    parameters?.get('lastEventId') ??
    parameters?.get('Last-Event-Id') ??
    undefined
  );
}

/** Whether the method and media type are the usual ones. */
function isJsonRequest(request: IncomingMessage): boolean {
  const mediaType = mediaTypeOf(request);
  if (request.method === 'GET') return mediaType === '' || mediaType === 'application/json';
  return request.method === 'POST' && mediaType === 'application/json';
}

/** Whether the response is not streamed, and the body is unread and has a declared length within the limit. */
function isUnstreamed(request: IncomingMessage): boolean {
  const { headers } = request;
  if (headers['trpc-accept'] !== undefined || headers.accept?.includes('application/jsonl')) return false;
  if ('body' in request || request.readableEnded || headers['transfer-encoding'] !== undefined) return false;
  return Number(headers['content-length'] ?? 0) <= LIMITS.jsonBodyBytesMax;
}

/** Executes the calls, and responds in tRPC's format. */
export async function serveTrpc({ request, response, context }: Exchange, calls: TrpcRequest): Promise<void> {
  const ctx = trpcContext(context, request, calls.procedures.length);
  const errors: TRPCError[] = [];
  let inputs: Promise<unknown> | undefined;
  // The body is read only once a call has been admitted.
  const read = (): Promise<unknown> => {
    inputs ??= readInputs(request, calls);
    return inputs;
  };
  const results = calls.procedures.map(({ path, declared }, i) => {
    const getRawInput = calls.isBatch ? async () => ((await read()) as Inputs | undefined)?.[i] : read;
    return handleTrpc(declared, { ctx, path, getRawInput }).then(
      (data) => ({ result: { data } }),
      (thrown: unknown) => {
        const error = trpcErrorOf(thrown);
        errors[i] = error;
        const config = t._config;
        return {
          error: getTRPCErrorShape({ config, error, type: declared.type, path, input: undefined, ctx }),
        };
      },
    );
  });
  // Each result is serialized when it arrives, because all of them at once could hold the event loop.
  const texts = await Promise.all(
    results.map(async (pending, i) => {
      const result = await pending;
      return calls.procedures[i]?.declared.hasLongLists && 'result' in result
        ? await stringifyInSlices(ctx.clock, result)
        : JSON.stringify(result);
    }),
  );
  const text = offHeap(calls.isBatch ? `[${texts.join()}]` : (texts[0] ?? ''));
  const headers = { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(text)) };
  if (errors.length === 0) response.writeHead(200, headers);
  else
    response.writeHead(getHTTPStatusCode(await Promise.all(results)), {
      ...headers,
      ...retryHeaderOf(errors),
    });
  response.end(text);
}

/** Returns the `Retry-After` header of the first error that has a delay, if any. */
export function retryHeaderOf(errors: readonly TRPCError[]): { readonly 'retry-after'?: string } {
  const [seconds] = errors.flatMap((error) => retryAfterOf(errorShapeOf(error)) ?? []);
  return seconds === undefined ? {} : { 'retry-after': seconds };
}

/** Returns the input of a call, or the `Inputs` of a batch. Throws BAD_REQUEST, with the messages of tRPC's adapter. */
export async function readInputs(
  request: IncomingMessage,
  { input, isBatch }: TrpcRequest,
): Promise<unknown> {
  let inputs: unknown;
  try {
    const text = input ?? utf8.decode(await readJsonBytes(request));
    if (text === '') return undefined;
    inputs = JSON.parse(text);
  } catch (cause) {
    const { message } = cause instanceof Error ? cause : toMendlogError(cause);
    throw new TRPCError({ code: 'BAD_REQUEST', message, cause });
  }
  if (!isBatch || isObject(inputs)) return inputs;
  throw new TRPCError({
    code: 'BAD_REQUEST',
    message: '"input" needs to be an object when doing a batch call',
  });
}
