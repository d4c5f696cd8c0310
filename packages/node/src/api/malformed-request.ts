/** Responds to requests that Node.js cannot parse with problem details, then closes the connection. */
import type { Duplex } from 'node:stream';
import type { ErrorShape, MendlogError } from '@mendlog/core';
import { PROBLEM_TYPE, problemOf } from './error-responses.js';

/** Rejects a WebSocket handshake. */
export function refuseSocket(error: MendlogError, socket: Duplex): void {
  const problem = problemOf(error.toShape());
  socket.end(rawResponse(problem.status, PROBLEM_TYPE, `${JSON.stringify(problem)}\n`));
}

export function refuseRequest(error: Error, socket: Duplex): void {
  if (!socket.writable) {
    socket.destroy();
    return;
  }
  const problem = problemOf(...refusalOf('code' in error ? error.code : undefined));
  socket.end(rawResponse(problem.status, PROBLEM_TYPE, `${JSON.stringify(problem)}\n`));
}

/** Formats an HTTP response, with `connection: close`, for a socket that has no ServerResponse. */
export function rawResponse(status: number, type: string, body: string): string {
  const head = [
    `HTTP/1.1 ${status} ${REASONS[status] ?? 'Refused'}`,
    'connection: close',
    `content-type: ${type}; charset=utf-8`,
    `content-length: ${Buffer.byteLength(body)}`,
  ];
  return `${head.join('\r\n')}\r\n\r\n${body}`;
}

const REASONS: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  403: 'Forbidden',
  404: 'Not Found',
  408: 'Request Timeout',
  413: 'Content Too Large',
  503: 'Service Unavailable',
  431: 'Request Header Fields Too Large',
};

function refusalOf(code: unknown): [ErrorShape, number?] {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return [{ code: 'TOO_LARGE', message: 'the request headers are too large' }, 431];
    case 'HPE_CHUNK_EXTENSIONS_OVERFLOW':
      return [{ code: 'TOO_LARGE', message: 'the chunk extensions are too large' }];
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return [{ code: 'REQUEST_TIMEOUT', message: 'the request took too long to arrive' }];
    default:
      return [{ code: 'BAD_REQUEST', message: 'malformed HTTP request' }];
  }
}
