/** Mounts a node's API under a path prefix of an existing HTTP server. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import type { RequestRouter } from './request-router.js';
import { asksForWebSocket, replayWithoutOffer } from './upgrade-offers.js';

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

/** Throws BAD_CONFIG. */
export function mountedHandler(
  path: string,
  requests: Pick<RequestRouter, 'answer' | 'upgrade'>,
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
  const handler = (request: IncomingMessage, response: ServerResponse, next?: () => void): void => {
    const url = relativeUrl(request);
    if (url === '/' && request.url === prefix && acceptsHtml(request)) {
      // The console's relative URLs need the trailing slash.
      response.writeHead(308, { location: `${prefix}/` }).end();
    } else if (url !== undefined) {
      request.url = url;
      requests.answer(request, response);
    } else if (next !== undefined) next();
    else response.writeHead(404).end();
  };
  const replay = replayWithoutOffer(requests.answer);
  const upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): boolean => {
    const url = relativeUrl(request);
    if (url === undefined) return false;
    request.url = url;
    if (asksForWebSocket(request)) requests.upgrade(request, socket, head);
    else replay(request, socket, head);
    return true;
  };
  return Object.assign(handler, { upgrade });
}

function acceptsHtml({ headers }: IncomingMessage): boolean {
  return (headers.accept ?? '').includes('text/html');
}
