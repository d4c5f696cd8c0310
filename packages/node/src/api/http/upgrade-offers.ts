/**
 * Serves requests that offer an upgrade to a protocol other than WebSocket as plain HTTP. A server may ignore such an
 * offer (RFC 9110, 7.8), and Java's HttpClient offers h2c with every request. Node.js, however, passes each offer to
 * the `upgrade` listener and stops parsing the connection.
 */
import { type IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

export function asksForWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/** How long the connection of a declined offer may be silent. */
const IDLE_MS = 30_000;

/**
 * For an application's server, which has passed a request to its `upgrade` listener: returns a response to it. The
 * connection then closes, because its next request may be for the application.
 */
export function declineOffer(request: IncomingMessage, upgraded: Duplex): ServerResponse {
  const { socket, headers } = request;
  // Node.js parses the body of an offer itself. If there is one, `upgraded` has only the bytes after it.
  upgraded.on('error', () => socket.destroy());
  const response = new ServerResponse(request).setHeader('connection', 'close');
  response.assignSocket(socket.setTimeout(IDLE_MS, () => socket.destroy()));
  if (headers.expect?.toLowerCase() === '100-continue') response.writeContinue();
  return response.once('finish', () => socket.destroySoon());
}

/** The request line and the headers as they were sent. */
export function requestHead({ method, url, httpVersion, rawHeaders }: IncomingMessage): Buffer {
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let i = 0; i < rawHeaders.length; i += 2) lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
}
