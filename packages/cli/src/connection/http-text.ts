/**
 * An HTTP request whose response is text. It avoids fetch(), whose first call compiles an HTTP parser and costs a third
 * of a short command's CPU time.
 */
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';

export interface TextRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

const REDIRECTS: readonly unknown[] = [301, 302, 303, 307, 308];

/** Sends a request, and resolves to the response body whatever the HTTP status. */
export async function requestText(url: string, request: TextRequest): Promise<string> {
  const { body, ...options } = request;
  const target = new URL(url);
  const headers = {
    // The same User-Agent that fetch() sends. Some proxies refuse a request without one.
    'user-agent': 'node',
    ...options.headers,
    // Without a length, Node.js would not announce the body of a DELETE.
    ...(body && { 'content-length': Buffer.byteLength(body) }),
  };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    (target.protocol === 'https:' ? https : http)
      .request(target, { ...options, headers }, resolve)
      .on('error', reject)
      .end(body);
  });
  if (!REDIRECTS.includes(response.statusCode)) return await text(response);
  // Only a proxy redirects, so no node has seen the request and it is safe to repeat. Use fetch(), which knows which
  // headers may be sent to the redirect's target.
  response.destroy();
  return await (await fetch(url, request)).text();
}
