/** What a browser has to be told before it lets the page of an allowed site call this process, and read its answers (CORS). */
import type { IncomingMessage, ServerResponse } from 'node:http';

/** How long a browser need not ask again. */
const PREFLIGHT_S = '600';

/** `origin` is that of the page, where it is allowed and not of this process's own. */
export function letRead(response: ServerResponse, origin: string | undefined): void {
  // What a browser keeps of one site's answer is not to be shown to another one.
  response.setHeader('vary', 'origin');
  if (origin === undefined) return;
  response.setHeader('access-control-allow-origin', origin);
  response.setHeader('access-control-expose-headers', 'allow, retry-after');
}

/** Whether the request was the question that a browser asks before some of a page's requests. */
export function servePreflight({ headers, method }: IncomingMessage, response: ServerResponse): boolean {
  if (method !== 'OPTIONS' || headers['access-control-request-method'] === undefined) return false;
  response.writeHead(204, {
    'access-control-allow-methods': 'GET, HEAD, POST, PUT, DELETE',
    'access-control-allow-headers': headers['access-control-request-headers'] ?? '*',
    'access-control-allow-private-network': 'true',
    'access-control-max-age': PREFLIGHT_S,
  });
  response.end();
  return true;
}

/** Only browsers say where a request comes from, and only they need to be told what not to do with the answer. */
export function protectReader({ headers }: IncomingMessage, response: ServerResponse): void {
  if (headers['sec-fetch-site'] === undefined) return;
  response.setHeader('x-content-type-options', 'nosniff');
  response.setHeader('content-security-policy', "default-src 'none'; frame-ancestors 'none'");
  response.setHeader('referrer-policy', 'no-referrer');
  response.setHeader('cache-control', 'no-store');
}
