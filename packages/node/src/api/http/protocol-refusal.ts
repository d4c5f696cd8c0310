/** Refuses a request before it is routed, with the error format of the protocol that its path belongs to. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { MendlogError } from '@mendlog/core';
import { TRPC_ERROR_CODES_BY_KEY } from '@trpc/server/rpc';
import { trpcCodeOf } from '../calls/error-shape.js';
import type { RouteTable } from './find-route.js';
import { mediaTypeOf } from './request-body.js';
import { refuse, sendJson } from './rest-responses.js';
import type { SendError } from './routes.js';

/** Sends an error response in the format of the protocol that the request's path belongs to. Never rejects. */
export async function refuseInProtocol(
  table: RouteTable,
  request: IncomingMessage,
  response: ServerResponse,
  error: MendlogError,
): Promise<void> {
  // If the protocol's encoder cannot be loaded, the error is sent as problem details.
  const send = await senderFor(table, request, error).catch(() => undefined);
  if (!response.headersSent) refuse(request, response, error, send);
}

async function senderFor(
  table: RouteTable,
  request: IncomingMessage,
  error: MendlogError,
): Promise<SendError | undefined> {
  const [path = ''] = (request.url ?? '').split('?');
  if (path.startsWith('/trpc/')) return (response) => sendTrpcError(response, error);
  const format = table.routes.find((route) => route.path === path)?.format;
  return table.subtreeOf(path)?.sendError ?? (await format?.sendError?.(mediaTypeOf(request)));
}

/** Sends one error in tRPC's format. For a batch, tRPC's clients apply it to every call. */
function sendTrpcError(response: ServerResponse, error: MendlogError): void {
  const { message, httpStatus } = error;
  const data = { code: trpcCodeOf(error), httpStatus, mendlog: error.toShape() };
  sendJson(response, httpStatus, { error: { message, code: TRPC_ERROR_CODES_BY_KEY[data.code], data } });
}
