/** Forwards the requests of an application's server to the node in the worker thread, each on its own stream. */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { type MendlogError, toMendlogError } from '@mendlog/core';
import type { Login } from '../../api/access/login.ts';
import type { CallerSocket } from '../../api/http/local-connections.ts';
import { refuseSocket } from '../../api/http/malformed-request.ts';
import { bodyConsumed } from '../../api/http/request-body.ts';
import type { RequestRouter } from '../../api/http/request-router.ts';
import { refuse } from '../../api/http/rest-responses.ts';
import { trpcErrorSender } from '../../api/http/trpc-refusal.ts';
import { requestHead } from '../../api/http/upgrade-offers.ts';

export interface ForwardTarget {
  /** Opens a stream to the node, or returns undefined if the node has stopped. */
  connect(caller: CallerSocket): Duplex | undefined;
  /** Why the node does not respond. */
  failure(): MendlogError;
}

export function forwardHttp(target: ForwardTarget): Pick<RequestRouter, 'answer' | 'upgrade'> {
  return {
    answer(request, response, login) {
      try {
        forwardRequest(target, { request, login }, response);
      } catch (thrown) {
        refuse(request, response, toMendlogError(thrown));
      }
    },
    upgrade(request, socket, head, login) {
      socket.on('error', () => socket.destroy());
      const stream = target.connect(callerOf(request, login));
      if (stream === undefined) return refuseSocket(target.failure(), socket);
      stream.write(Buffer.concat([requestHead(request), head]));
      pipeline(socket, stream, () => {});
      pipeline(stream, socket, () => socket.destroy());
    },
  };
}

function forwardRequest(
  target: ForwardTarget,
  { request, login }: { request: IncomingMessage; login: Login | undefined },
  response: ServerResponse,
): void {
  const { method, url: path, headers: given } = request;
  if (request.socket.destroyed) return;
  const hasBody = given['transfer-encoding'] !== undefined || Number(given['content-length']) > 0;
  if (hasBody && request.readableEnded) throw bodyConsumed();
  // The application's server has already responded to Expect, and ignored any offer to upgrade.
  const { expect: _expect, upgrade: _upgrade, ...endToEnd } = given;
  const stream = target.connect(callerOf(request, login));
  if (stream === undefined) throw target.failure();
  // A response that is queued behind another never emits 'close', so also destroy the stream when the socket closes.
  const streams = streamsOf(request.socket).add(stream);
  response.once('close', () => {
    streams.delete(stream);
    stream.destroy();
  });
  const forwarded = httpRequest({
    createConnection: () => stream,
    method,
    path,
    setHost: false,
    headers: { ...endToEnd, connection: 'keep-alive' },
  });
  // The login gate restores the mount path in the URL of a request that stays open.
  const send = trpcErrorSender(request);
  forwarded.on('error', () => {
    if (!response.headersSent) refuse(request, response, target.failure(), send);
  });
  forwarded.once('response', (answer) => {
    const {
      connection,
      'keep-alive': _keepAlive,
      'transfer-encoding': _encoding,
      ...headers
    } = answer.headers;
    response.writeHead(
      answer.statusCode ?? 500,
      connection === 'close' ? { ...headers, connection } : headers,
    );
    if (headers['content-length'] === undefined) response.flushHeaders();
    pipeline(answer, response, () => request.unpipe(forwarded).resume());
  });
  if (hasBody) request.pipe(forwarded);
  else forwarded.end();
}

const openStreams = new WeakMap<Duplex, Set<Duplex>>();

/** The streams to destroy when this socket closes. */
function streamsOf(socket: Duplex): Set<Duplex> {
  const known = openStreams.get(socket);
  if (known !== undefined) return known;
  const streams = new Set<Duplex>();
  openStreams.set(socket, streams);
  socket.once('close', () => {
    for (const stream of streams) stream.destroy();
  });
  return streams;
}

function callerOf({ socket }: IncomingMessage, login: Login | undefined): CallerSocket {
  const { remoteAddress, localAddress } = socket;
  return { remoteAddress, localAddress, encrypted: 'encrypted' in socket, login };
}
