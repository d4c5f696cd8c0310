/** Responds to requests that Node.js cannot parse with problem details, then closes the connection. */
import type { Duplex } from 'node:stream';
import type { ErrorShape, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { PROBLEM_TYPE, problemOf } from './problem-details.ts';
import { trpcShapeOf } from './trpc-refusal.ts';

/** How long a rejected client has to read the response and disconnect. */
const LINGER_MS = 1000;

/** Rejects a WebSocket handshake. */
export function refuseSocket(error: MendlogError, socket: Duplex): void {
  endWithError(socket, error.toShape());
}

export function refuseRequest(error: Error, socket: Duplex): void {
  if (!socket.writable) {
    socket.destroy();
    return;
  }
  endWithError(socket, ...refusalOf('code' in error ? error.code : undefined));
}

/** The path may be unknown, so the body suits both REST and tRPC, whose clients read only its member `error`. */
function endWithError(socket: Duplex, error: ErrorShape, status?: number): void {
  const problem = { ...problemOf(error, status), error: trpcShapeOf(error, status) };
  endWith(socket, problem.status, `${JSON.stringify(problem)}\n`, PROBLEM_TYPE);
}

/** Sends an HTTP response on a socket that has no ServerResponse, and closes it even if the client does not. */
export function endWith(socket: Duplex, status: number, body: string, type = 'text/plain'): void {
  const head = [
    `HTTP/1.1 ${status} ${REASONS[status] ?? 'Refused'}`,
    'connection: close',
    'cache-control: no-store',
    `content-type: ${type}; charset=utf-8`,
    `content-length: ${Buffer.byteLength(body)}`,
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`);
  // Unread input would hide the client's disconnect.
  socket.resume();
  systemRuntime.setTimeout(() => socket.destroy(), LINGER_MS).unref();
}

const REASONS: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  413: 'Content Too Large',
  429: 'Too Many Requests',
  503: 'Service Unavailable',
  431: 'Request Header Fields Too Large',
};

function refusalOf(code: unknown): [ErrorShape, number?] {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return [
        { code: 'TOO_LARGE', message: 'the URL and headers are too large; send a long tRPC query by POST' },
        431,
      ];
    case 'HPE_CHUNK_EXTENSIONS_OVERFLOW':
      return [{ code: 'TOO_LARGE', message: 'the chunk extensions are too large' }];
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return [{ code: 'REQUEST_TIMEOUT', message: 'the request took too long to arrive' }];
    default:
      return [{ code: 'BAD_REQUEST', message: 'malformed HTTP request' }];
  }
}
