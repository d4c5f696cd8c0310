/** The headers that control who may read a response: CORS, caching and browser security. */
import type { IncomingMessage, ServerResponse } from 'node:http';

/** How long a browser may cache a preflight response, in seconds. */
const PREFLIGHT_S = '600';

/**
 * Sets the CORS headers that let a page on `origin` read the response. `origin` is undefined unless the caller is an
 * allowed cross-origin page.
 */
export function letRead(response: ServerResponse, origin: string | undefined): void {
  // A response cached for one origin must not be served to another.
  response.setHeader('vary', 'origin');
  if (origin === undefined) return;
  response.setHeader('access-control-allow-origin', origin);
  response.setHeader('access-control-expose-headers', 'allow, etag, retry-after');
}

/**
 * A shared cache may otherwise guess a lifetime for a response (RFC 9111, 4.2.2), and serve it to another caller or
 * after its record was deleted.
 */
export function forbidCaching(response: ServerResponse): void {
  response.setHeader('cache-control', 'no-store');
}

export function isPreflight({ headers, method }: IncomingMessage): boolean {
  return method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;
}

/** Returns true if the request was a CORS preflight and has been served. */
export function servePreflight(request: IncomingMessage, response: ServerResponse): boolean {
  if (!isPreflight(request)) return false;
  response.writeHead(204, {
    'access-control-allow-methods': 'GET, HEAD, POST, PUT, PATCH, DELETE',
    'access-control-allow-headers': request.headers['access-control-request-headers'] ?? '*',
    'access-control-allow-private-network': 'true',
    'access-control-max-age': PREFLIGHT_S,
  });
  response.end();
  return true;
}

/** Sets the security headers on a response to a browser, which is recognized by `Sec-Fetch-Site`. */
export function protectReader({ headers }: IncomingMessage, response: ServerResponse): void {
  if (headers['sec-fetch-site'] === undefined) return;
  response.setHeader('x-content-type-options', 'nosniff');
  response.setHeader('content-security-policy', "default-src 'none'; frame-ancestors 'none'");
  response.setHeader('referrer-policy', 'no-referrer');
}
