/** Implements the network abstraction of socket.ts with WebSockets. */

import dns, { type LookupAddress } from 'node:dns';
import type { IncomingMessage } from 'node:http';
import type { LookupFunction } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { LIMITS, MendlogError } from '@mendlog/core';
import { WebSocket } from 'ws';
import { CLUSTER_HEADER } from './cluster-label.ts';
import { GRANT_HEADER, parseGrant } from './connection-limits.ts';
import { NameLookups, type Resolution } from './name-lookups.ts';
import { refusalOfProtocols } from './previous-release.ts';
import { NODE_HEADER, PROTOCOLS } from './protocol.ts';
import type { DialEvents, MessageSocket, NetworkPorts, SocketTarget } from './socket.ts';
import { systemRuntime } from './system-runtime.ts';
import { isLoopback, pskClientOptions, runtimeWithoutPsk } from './tls-from-secret.ts';

/** The handshake timeout, which must exceed LOOKUP_WAIT_MS. Node.js restarts it when the DNS lookup ends. */
const HANDSHAKE_TIMEOUT_MS = 2000;
/** The error text for status 404, which a node returns if a handshake has lost its Upgrade header. */
const NO_UPGRADE = 'Not Found; check the URL, and that any proxy forwards the Upgrade and Connection headers';
const REASON_CHARS_MAX = 200;
const CLOSED_ABNORMALLY = 1006;

const names = new NameLookups(systemRuntime, lookUpInSystem);

export const systemNetwork: NetworkPorts = { runtime: systemRuntime, dial };

/**
 * Wraps a WebSocket as a MessageSocket. `stream` is the underlying connection, used to coalesce writes. It is null in
 * Bun, whose own `ws` does not expose it.
 */
export function messageSocketOf(webSocket: WebSocket, stream: Writable | null): MessageSocket {
  const writer = stream === null ? webSocket : new CorkedWriter(webSocket, stream);
  return {
    get isOpen() {
      return webSocket.readyState === webSocket.OPEN;
    },
    get bufferedBytes() {
      return webSocket.bufferedAmount;
    },
    send: (bytes) => writer.send(bytes),
    ping: () => webSocket.ping(),
    close: (code, reason) => webSocket.close(code, reason),
    terminate: () => webSocket.terminate(),
  };
}

function dial(target: SocketTarget, events: DialEvents): Pick<MessageSocket, 'terminate'> {
  const runtime = runtimeWithoutPsk();
  if (runtime !== undefined && pskFor(target) !== undefined) return refusePsk(runtime, target, events);
  const socket = openSocket(target, events);
  socket.on('upgrade', ({ headers, socket: stream }) => {
    const grant = parseGrant(headers[GRANT_HEADER]);
    if (grant === undefined) {
      events.onRefused(
        new MendlogError('UNREACHABLE', `${target.url} did not send a valid ${GRANT_HEADER} header`),
      );
      socket.terminate();
    } else
      socket.on('open', () => {
        watchArrivals(socket, stream, events.onProgress);
        events.onOpen(messageSocketOf(socket, stream), {
          grant,
          protocol: socket.protocol,
          node: headers[NODE_HEADER]?.toString(),
          cluster: headers[CLUSTER_HEADER]?.toString(),
        });
      });
  });
  socket.on('pong', (payload) => (payload?.length > 0 ? events.onProgress() : events.onPong()));
  socket.on('message', events.onMessage);
  socket.on('close', (code, reason) => events.onClose(code, String(reason)));
  return socket;
}

/**
 * Returns the pre-shared key for TLS, or undefined if the target is in-process, uses HTTPS, or is on loopback and `tls`
 * is not `always`.
 */
function pskFor({ url, stream, tls, psk }: SocketTarget): Uint8Array | undefined {
  const { protocol, hostname } = new URL(url);
  const needsKey =
    protocol === 'http:' && stream === undefined && (tls === 'always' || !isLoopback(hostname));
  return needsKey ? psk : undefined;
}

/**
 * Fails a dial without connecting, in a runtime that lacks TLS with pre-shared keys. Such a runtime would ignore the
 * key, and could accept any trusted certificate instead.
 */
function refusePsk(
  runtime: string,
  { url }: SocketTarget,
  events: DialEvents,
): Pick<MessageSocket, 'terminate'> {
  const why = `${runtime} does not support TLS with a cluster secret, which ${url} needs; use an https:// URL and a token instead (docs/access.md)`;
  systemRuntime.setImmediate(() => {
    events.onRefused(new MendlogError('UNREACHABLE', why));
    events.onClose(CLOSED_ABNORMALLY, '');
  });
  return { terminate() {} };
}

/** Resolves a host name with the system's resolver, using the same hints as `net.connect()`. */
function lookUpInSystem(hostname: string): Promise<LookupAddress[]> {
  const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG;
  return new Promise((resolve, reject) => {
    dns.lookup(hostname, { all: true, hints }, (error, found) => (error ? reject(error) : resolve(found)));
  });
}

/** The `lookup` option of a socket. `onProblem` is called if the lookup has failed or is late. */
function lookupFor(
  { firstAddress = 0 }: SocketTarget,
  onProblem: (resolution: Resolution) => void,
): LookupFunction {
  return async (hostname, { all }, callback) => {
    const { addresses, problem } = await names.resolve(hostname);
    if (problem !== undefined) onProblem({ addresses, problem });
    const start = firstAddress % addresses.length;
    const first = addresses[start];
    if (first === undefined) return callback(new Error(problem), []);
    if (all) callback(null, [...addresses.slice(start), ...addresses.slice(0, start)]);
    else callback(null, first.address, first.family);
  };
}

function openSocket(target: SocketTarget, { onRefused, onUnreachable }: DialEvents): WebSocket {
  const url = new URL(target.url);
  url.pathname = url.pathname.replace(/\/+$/, '') + target.path;
  const { stream } = target;
  const isPlain = url.protocol === 'http:' || stream !== undefined;
  const psk = pskFor(target);
  url.protocol = isPlain && psk === undefined ? 'ws:' : 'wss:';
  let failedLookup: Resolution | undefined;
  const lookup = lookupFor(target, (resolution) => {
    failedLookup = resolution;
  });
  const socket = new WebSocket(url, [...(target.protocols ?? PROTOCOLS)], {
    perMessageDeflate: false,
    // Masking protects proxies from data sent by browser pages. Only nodes read this connection, and an
    // all-zero mask saves a pass over each message at both ends.
    generateMask() {},
    maxPayload: LIMITS.messageBytesMax,
    headers: target.token === undefined ? {} : { authorization: `Bearer ${target.token}` },
    ...(stream === undefined
      ? { handshakeTimeout: HANDSHAKE_TIMEOUT_MS, lookup }
      : { createConnection: () => stream }),
    ...(psk === undefined ? {} : pskClientOptions(psk)),
  });
  socket.binaryType = 'nodebuffer';
  // Every error is followed by a close event, which triggers the reconnect.
  socket.on('error', (error) => {
    const refusal = psk === undefined ? undefined : refusalOf(error, target.url);
    if (refusal === undefined) onUnreachable(unreachable(error, target.url, failedLookup));
    else onRefused(refusal);
  });
  socket.on('unexpected-response', (_request, response: IncomingMessage) => {
    const end = (why: string) => {
      const { statusCode } = response;
      const reason = statusCode === 404 ? NO_UPGRADE : printable(why);
      const message = `${target.url} refused the connection: ${statusCode} ${reason}`.trim();
      const tooOld = refusalOfProtocols(why, target.url);
      onRefused(tooOld ?? new MendlogError(statusCode === 401 ? 'UNAUTHORIZED' : 'UNREACHABLE', message));
      socket.terminate();
    };
    response.once('data', (chunk: Buffer) => end(chunk.toString('utf8')));
    response.once('end', () => {
      if (socket.readyState === socket.CONNECTING) end('');
    });
    response.on('error', () => {});
  });
  return socket;
}

function printable(why: string): string {
  return why
    .slice(0, REASON_CHARS_MAX)
    .replaceAll(/[^ -~]+/g, ' ')
    .trim();
}

function unreachable(cause: Error, url: string, failedLookup: Resolution | undefined): MendlogError {
  const why = 'code' in cause ? String(cause.code) : cause.message;
  const fallback = failedLookup?.addresses.length
    ? ` at its last known address; ${failedLookup.problem}`
    : '';
  return new MendlogError('UNREACHABLE', `${url} cannot be reached (${why}${fallback})`, {
    cause,
    ...(failedLookup && { details: { isDns: true } }),
  });
}

/** Interprets a failed TLS handshake. Returns undefined for network errors. */
function refusalOf(error: Error, url: string): MendlogError | undefined {
  const code = 'code' in error ? String(error.code) : '';
  // A request that waits for the handshake fails as EPROTO, and only its message names the alert.
  if (/bad.record.mac|decrypt|psk.identity/i.test(`${code} ${error.message}`))
    return new MendlogError('UNAUTHORIZED', `${url} has a different cluster secret`);
  if (!/^(ERR_SSL_|EPROTO)/.test(code)) return undefined;
  const why = `${url} does not support TLS with a cluster secret (${code})`;
  return new MendlogError('UNREACHABLE', why);
}

const PART_BYTES = 65_536;

/**
 * Coalesces the messages of one event-loop iteration into one write. The first message corks the underlying
 * socket, and setImmediate uncorks it once that iteration's input has been processed. Large output is flushed
 * in parts, so that the receiver can start while the sender continues.
 *
 * Corking copies nothing. Joining messages into one WebSocket message would save 0.1 microseconds for
 * 100-byte messages, but the copy doubles the cost from 10 KB up.
 */
export class CorkedWriter {
  readonly #webSocket: WebSocket;
  readonly #stream: Writable;
  #corked = false;
  #bytes = 0;

  constructor(webSocket: WebSocket, stream: Writable) {
    this.#webSocket = webSocket;
    this.#stream = stream;
  }

  send(bytes: Uint8Array): void {
    if (!this.#corked) {
      this.#corked = true;
      this.#stream.cork();
      systemRuntime.setImmediate(this.#flush);
    }
    this.#webSocket.send(bytes);
    this.#bytes += bytes.length;
    if (this.#bytes < PART_BYTES) return;
    this.#bytes = 0;
    this.#stream.uncork();
    this.#stream.cork();
  }

  readonly #flush = (): void => {
    this.#corked = false;
    this.#bytes = 0;
    this.#stream.uncork();
  };
}

const REPORT_MS = 100;
/** The smallest socket read that counts as progress. Smaller ones are pings, delivery receipts and the like. */
const READ_BYTES_MIN = 512;

/** The payload of the unsolicited pong (RFC 6455, section 5.5.3) with which a server reports progress. */
export const PROGRESS_PONG = Buffer.of(1);

/**
 * Calls back, at most ten times a second, when bytes arrive that complete no message. On a slow network one message can
 * take seconds and pings wait behind it, so its incoming bytes show that the sender is alive.
 */
export function watchArrivals(webSocket: WebSocket, stream: Readable | null, onProgress: () => void): void {
  let hasMessage = false;
  let reportedMs = Number.NEGATIVE_INFINITY;
  webSocket.on('message', () => {
    hasMessage = true;
  });
  // The WebSocket's own listener has parsed these bytes already.
  stream?.on('data', ({ length }: Buffer) => {
    if (!hasMessage && length >= READ_BYTES_MIN && systemRuntime.now() - reportedMs >= REPORT_MS) {
      reportedMs = systemRuntime.now();
      onProgress();
    }
    hasMessage = false;
  });
}
