/** Refuses a request before it is routed, with the error format of the protocol that its path belongs to. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { MendlogError } from '@mendlog/core';
import type { RouteTable } from './find-route.ts';
import { mediaTypeOf } from './request-body.ts';
import { refuse } from './rest-responses.ts';
import type { SendError } from './routes.ts';

/** Sends an error response in the format of the protocol that the request's path belongs to. Never rejects. */
export async function refuseInProtocol(
  table: RouteTable,
  request: IncomingMessage,
  response: ServerResponse,
  error: MendlogError,
): Promise<void> {
  // If the protocol's encoder cannot be loaded, the error is sent as problem details.
  const send = await senderFor(table, request).catch(() => undefined);
  if (!response.headersSent) refuse(request, response, error, send);
}

async function senderFor(table: RouteTable, request: IncomingMessage): Promise<SendError | undefined> {
  const [path = ''] = (request.url ?? '').split('?');
  const format = table.routes.find((route) => route.path === path)?.format;
  return table.subtreeOf(path)?.sendError ?? (await format?.sendError?.(mediaTypeOf(request)));
}
