/**
 * Serves requests that offer an upgrade to a protocol other than WebSocket as plain HTTP. A server may ignore such an
 * offer (RFC 9110, 7.8), and Java's HttpClient offers h2c with every request. Node.js, however, passes each offer to
 * the `upgrade` listener and stops parsing the connection.
 */
import { createServer, IncomingMessage, type RequestListener, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

export function asksForWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

const IS_OFFERED = Symbol('isOffered');

/**
 * The request class of Mendlog's own servers, which makes Node.js ignore upgrade offers other than WebSocket. It is
 * needed because Node.js 20 lacks `shouldUpgradeCallback`.
 */
export class WebSocketOnlyMessage extends IncomingMessage {
  /**
   * Whether the request offers an upgrade. It is not a private field, because the base constructor sets `upgrade`
   * before such a field would exist.
   */
  declare [IS_OFFERED]: boolean;

  get upgrade(): boolean {
    return this[IS_OFFERED] && (this.method === 'CONNECT' || asksForWebSocket(this));
  }

  set upgrade(isOffered: boolean) {
    this[IS_OFFERED] = isOffered;
  }
}

/** How long a replayed request's connection may be silent. */
const IDLE_MS = 30_000;

/**
 * For an application's server: returns a function that parses a request again, without its offer. The
 * connection then closes, because its next request may be for the application.
 */
export function replayWithoutOffer(answer: RequestListener) {
  const answerAndClose: RequestListener = (request, response) => {
    response.setHeader('connection', 'close');
    answer(request, response);
  };
  const server = createServer(answerAndClose).setTimeout(IDLE_MS);
  return (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    if (socket !== request.socket) {
      // From version 26, Node.js parses the body of an offer itself, and `socket` has only the bytes after that.
      socket.on('error', () => request.socket.destroy());
      answerAndClose(request, responseTo(request));
      return;
    }
    socket.unshift(Buffer.concat([requestHead(request, 'upgrade'), head]));
    server.emit('connection', socket);
    socket.resume();
  };
}

/** Creates the last response of a connection whose server has handed it over. */
function responseTo(request: IncomingMessage): ServerResponse {
  const { socket, headers } = request;
  const response = new ServerResponse(request);
  response.assignSocket(socket.setTimeout(IDLE_MS, () => socket.destroy()));
  if (headers.expect?.toLowerCase() === '100-continue') response.writeContinue();
  return response.once('finish', () => socket.destroySoon());
}

/** The request line and the headers as they were sent, without the header named `omitted`. */
export function requestHead({ method, url, httpVersion, rawHeaders }: IncomingMessage, omitted = ''): Buffer {
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let i = 0; i < rawHeaders.length; i += 2)
    if (rawHeaders[i]?.toLowerCase() !== omitted) lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
}
