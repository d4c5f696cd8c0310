/** Sends REST responses. Errors are problem details (RFC 9457) plus the stable error code. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ErrorShape } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { errorShapeOf } from '../calls/error-shape.ts';
import { offHeap } from './off-heap.ts';
import { PROBLEM_TYPE, problemOf, retryAfterOf } from './problem-details.ts';
import { trpcErrorSender } from './trpc-refusal.ts';

export const JSON_TYPE = 'application/json; charset=utf-8';
const REFUSED_BODY_MS = 1000;
const SHORT_BODY_BYTES = 64 * 1024;

/** Sends an error response, even if the request body is still arriving. Under /trpc, it is a tRPC error. */
export function refuse(
  request: IncomingMessage,
  response: ServerResponse,
  thrown: unknown,
  send = trpcErrorSender(request) ?? sendProblem,
): void {
  // Drain the unread body (a long one only for a limited time), so that the client sees the response.
  if (!request.complete && Number(request.headers['content-length'] ?? Number.NaN) <= SHORT_BODY_BYTES)
    request.resume();
  else if (!request.complete) {
    response.setHeader('connection', 'close');
    request.resume();
    systemRuntime.setTimeout(() => request.destroy(), REFUSED_BODY_MS).unref();
  }
  const error = errorShapeOf(thrown);
  const allow = error.details?.allow;
  if (typeof allow === 'string') response.setHeader('allow', allow);
  if (error.code === 'UNAUTHORIZED') response.setHeader('www-authenticate', 'Bearer realm="mendlog"');
  const retryAfter = retryAfterOf(error);
  if (retryAfter !== undefined) response.setHeader('retry-after', retryAfter);
  send(response, error);
}

function sendProblem(response: ServerResponse, error: ErrorShape): void {
  const problem = problemOf(error);
  sendJson(response, problem.status, problem, `${PROBLEM_TYPE}; charset=utf-8`);
}

export function sendJson(response: ServerResponse, status: number, body: unknown, type = JSON_TYPE): void {
  const text = offHeap(`${JSON.stringify(body)}\n`);
  response.writeHead(status, { 'content-type': type, 'content-length': String(Buffer.byteLength(text)) });
  // A string body is sent in the same write as the headers.
  response.end(text);
}

export function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
  response.end(offHeap(text));
}
