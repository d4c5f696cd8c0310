/** Mounts a node's API under a path prefix of an existing HTTP server. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import type { AccessMode } from '../access/open-or-token-access.ts';
import { type GatedExchange, LoginGate } from './authorize-hook.ts';
import { forbidCaching, isPreflight } from './cors-headers.ts';
import type { RouteTable } from './find-route.ts';
import { checkHandlerOptions, type HandlerOptions } from './handler-options.ts';
import { refuseSocket } from './malformed-request.ts';
import { mediaTypeOf } from './request-body.ts';
import type { RequestRouter } from './request-router.ts';
import { refuse } from './rest-responses.ts';
import type { SendError } from './routes.ts';
import { asksForWebSocket, declineOffer } from './upgrade-offers.ts';

/**
 * A request handler for your own HTTP server, returned by `node.handler()`. It passes requests outside its
 * path to `next`, or answers them with 404 if there is no `next`.
 */
export interface NodeHandler {
  /** Handles requests under the prefix. Others go to `next`, or get a 404 if there is no `next`. */
  (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void): void;
  /** Handles the server's `upgrade` event. Returns false, leaving the socket untouched, for other paths. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
}

type Requests = Pick<RequestRouter, 'answer' | 'upgrade'>;

/** Returns `node.handler()`. `access` is the node's own setting. `onGated` may refuse a handler with `authorize`. */
export function handlerFactory(
  table: RouteTable,
  requests: Requests,
  { access, onGated }: { readonly access: AccessMode; onGated(): void },
) {
  return (path: string, options: HandlerOptions = {}): NodeHandler => {
    checkHandlerOptions(options, access);
    const { authorize } = options;
    const handler = mountedHandler(path, { table, requests }, authorize && new LoginGate(authorize, options));
    if (authorize !== undefined) onGated();
    return handler;
  };
}

/** Throws BAD_CONFIG. */
function mountedHandler(
  path: string,
  { table, requests }: { table: RouteTable; requests: Requests },
  gate: LoginGate | undefined,
): NodeHandler {
  if (typeof path !== 'string' || !/^(\/[\w.~-]+)*\/?$/.test(path))
    throw new MendlogError('BAD_CONFIG', `invalid handler path "${path}": expected a path like /mendlog`);
  const prefix = path.replace(/\/$/, '');
  /** Returns the URL relative to the prefix, or undefined if it is outside the prefix. */
  const relativeUrl = ({ url = '/' }: IncomingMessage): string | undefined => {
    const rest = url.startsWith(prefix) ? url.slice(prefix.length) : undefined;
    if (rest === undefined || rest.startsWith('/')) return rest;
    return rest === '' || rest.startsWith('?') ? `/${rest}` : undefined;
  };
  const admit = (request: IncomingMessage, exchange: GatedExchange): void => {
    if (gate === undefined) exchange.serve();
    // Browsers send a preflight without credentials.
    else if (isPreflight(request)) exchange.serve({ name: 'preflight', prefix: '', grants: {} });
    else void gate.admit(request, exchange);
  };
  const handler = (request: IncomingMessage, response: ServerResponse, next?: () => void): void => {
    const url = relativeUrl(request);
    if (url !== undefined) forbidCaching(response);
    if (url === '/' && request.url === prefix && acceptsHtml(request)) {
      // The console's relative URLs need the trailing slash.
      response.writeHead(308, { location: `${prefix}/` }).end();
    } else if (url !== undefined) {
      admit(request, {
        output: response,
        serve: (login) => requests.answer(Object.assign(request, { url }), response, login),
        refuse: (error) => void refuseInProtocol(table, Object.assign(request, { url }), response, error),
      });
    } else if (next !== undefined) next();
    else response.writeHead(404).end();
  };
  const upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): boolean => {
    const url = relativeUrl(request);
    if (url === undefined) return false;
    if (asksForWebSocket(request))
      admit(request, {
        output: socket.on('error', () => socket.destroy()),
        serve: (login) => requests.upgrade(Object.assign(request, { url }), socket, head, login),
        refuse: (error) => refuseSocket(error, socket),
      });
    else handler(request, declineOffer(request, socket));
    return true;
  };
  return Object.assign(handler, { upgrade });
}

function acceptsHtml({ headers }: IncomingMessage): boolean {
  return (headers.accept ?? '').includes('text/html');
}

/** Sends an error response in the format of the protocol that the request's path belongs to. Never rejects. */
async function refuseInProtocol(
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
