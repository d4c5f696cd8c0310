/** Sends a refusal that is made before any procedure is called, in the form that tRPC's clients read. */
import type { IncomingMessage } from 'node:http';
import { type ErrorShape, MendlogError } from '@mendlog/core';
import { TRPC_ERROR_CODES_BY_KEY } from '@trpc/server/rpc';
import type { AppRouterError } from '../calls/call-pipeline.ts';
import { trpcCodeOf } from '../calls/error-shape.ts';
import type { SendError } from './routes.ts';

const TRPC_TARGET = /^\/trpc(?:[/?]|$)/;

/** Returns undefined for a request that is not under /trpc. The clients apply one error to every call of a batch. */
export function trpcErrorSender({ url = '', method, headers }: IncomingMessage): SendError | undefined {
  if (!TRPC_TARGET.test(url)) return undefined;
  // An EventSource hides the body of any other status, so tRPC sends the errors of a subscription as events.
  if (method === 'GET' && headers.accept === 'text/event-stream')
    return (response, error) =>
      response
        .writeHead(200, { 'content-type': 'text/event-stream' })
        .end(`event: serialized-error\ndata: ${JSON.stringify(trpcShapeOf(error))}\n\n`);
  return (response, shape) => {
    const error = trpcShapeOf(shape);
    response
      .writeHead(error.data.httpStatus, { 'content-type': 'application/json' })
      .end(JSON.stringify({ error }));
  };
}

export function trpcShapeOf(mendlog: ErrorShape, status?: number): AppRouterError {
  const error = MendlogError.fromShape(mendlog);
  const data = { code: trpcCodeOf(error), httpStatus: status ?? error.httpStatus, mendlog };
  return { message: mendlog.message, code: TRPC_ERROR_CODES_BY_KEY[data.code], data };
}
