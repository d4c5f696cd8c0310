/** What a node answers, for a server that is there already: below a path of its own. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import type { RequestRouter } from './request-router.js';

export interface NodeHandler {
  /** Answers what is asked below the path. The rest is for `next`; without one it is not found. */
  (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void): void;
  /** For the event `upgrade` of the server. False where the path is another one: the socket is somebody else's then. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
}

/** Throws BAD_CONFIG. */
export function mountedHandler(
  path: string,
  requests: Pick<RequestRouter, 'answer' | 'upgrade'>,
): NodeHandler {
  if (typeof path !== 'string' || !/^(\/[\w.~-]+)*\/?$/.test(path))
    throw new MendlogError('BAD_CONFIG', `a handler cannot be under "${path}": a path looks like /mendlog`);
  const prefix = path.replace(/\/$/, '');
  /** What is asked below the path; undefined where it is not. */
  const below = ({ url = '/' }: IncomingMessage): string | undefined => {
    const rest = url.startsWith(prefix) ? url.slice(prefix.length) : undefined;
    if (rest === undefined || rest.startsWith('/')) return rest;
    return rest === '' || rest.startsWith('?') ? `/${rest}` : undefined;
  };
  const handler = (request: IncomingMessage, response: ServerResponse, next?: () => void): void => {
    const url = below(request);
    if (url === '/' && request.url === prefix && isOfBrowser(request)) {
      // The addresses on the page are relative to this one.
      response.writeHead(308, { location: `${prefix}/` }).end();
    } else if (url !== undefined) {
      request.url = url;
      requests.answer(request, response);
    } else if (next !== undefined) next();
    else response.writeHead(404).end();
  };
  const upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): boolean => {
    const url = below(request);
    if (url === undefined) return false;
    request.url = url;
    requests.upgrade(request, socket, head);
    return true;
  };
  return Object.assign(handler, { upgrade });
}

function isOfBrowser({ headers }: IncomingMessage): boolean {
  return (headers.accept ?? '').includes('text/html');
}
