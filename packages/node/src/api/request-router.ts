/**
 * Answers every request that a node or a gateway is sent, by what its path names:
 *
 *   /trpc/binary   WebSocket, binary: peers and our client
 *   /trpc          WebSocket, JSON: stock tRPC clients
 *   /trpc/...      HTTP, JSON: stock tRPC clients
 *   anything else  REST
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { callerGone, LIMITS } from '@mendlog/core';
import { Abandonment } from '@mendlog/transport/abandonment';
import { createBinaryAdapter } from '@mendlog/transport/adapter';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { isTraceparent } from '@mendlog/transport/tracing';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import type { AdmissionControl } from '../access/admission-control.js';
import { router } from '../calls/all-calls.js';
import type { CallContext } from '../calls/call-pipeline.js';
import { errorShapeOf } from '../calls/error-shape.js';
import type { GatewayHandlers, NodeHandlers } from '../calls/handler-table.js';
import type { Log } from '../common/log.js';
import { abandonmentOf, type CallerAbandonment } from '../replication/protocol/request-caller.js';
import { binaryEndpoint } from './binary-dispatch.js';
import { callContext } from './call-context.js';
import { serveConsole } from './console-page.js';
import { letRead, protectReader, servePreflight } from './cors-headers.js';
import { retryAfterOf } from './error-responses.js';
import { JsonSockets } from './json-sockets.js';
import { rawResponse, refuseSocket } from './malformed-request.js';
import type { OriginGuard } from './origin-guard.js';
import { RequestGuard, type RequestGuardOptions } from './request-guard.js';
import { refuse, serveRest } from './rest.js';

export interface RouterOptions extends RequestGuardOptions {
  readonly answers: NodeHandlers | GatewayHandlers;
  readonly gate: AdmissionControl;
  readonly sites: OriginGuard;
  readonly log: Log;
}

export interface RequestRouter {
  answer(request: IncomingMessage, response: ServerResponse): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  /** Ends the WebSockets. */
  close(): void;
  /** Connections that were ended for a fault, by reason. */
  readonly faults: ConnectionFaults;
}

/** How long a connection outlives the token that it began with. */
const END_MS = 500;

export function createRequestRouter({ gate, sites, log, ...rest }: RouterOptions): RequestRouter {
  const guard = new RequestGuard(rest, systemRuntime);
  const server = { clock: systemRuntime, gate, log };
  const contextOf = (
    request: IncomingMessage,
    abandonment: CallerAbandonment,
    shown = request.headers.authorization,
    way: 'request' | 'socket' = 'request',
  ): CallContext =>
    callContext(server, guard.callerOf(request, shown, way), {
      abandonment,
      traceparent: isTraceparent(request.headers.traceparent) ? request.headers.traceparent : undefined,
      deadlineMs: Number.POSITIVE_INFINITY,
      bytes: Number(request.headers['content-length'] ?? 0),
    });
  const trpcHttp = createHTTPHandler({
    router,
    basePath: '/trpc/',
    maxBodySize: LIMITS.jsonBodyBytesMax,
    createContext: ({ req, info }) => contextOf(req, abandonmentOf(info.signal)),
    responseMeta({ errors }) {
      const [retryAfter] = errors.flatMap((error) => retryAfterOf(errorShapeOf(error)) ?? []);
      return {
        headers: { vary: 'origin', ...(retryAfter === undefined ? {} : { 'retry-after': retryAfter }) },
      };
    },
  });
  const faults = new ConnectionFaults({ warn: (message, facts) => log.warn(message, facts) });
  const binary = createBinaryAdapter({
    ...binaryEndpoint(guard, server),
    faults,
    otherClients: () => json.connections,
  });
  const json: JsonSockets = new JsonSockets({
    // Of a call by itself its handler says nothing: its caller has gone with the connection.
    createContext: ({ req, info }) =>
      contextOf(req, abandonmentOf(info.signal), info.connectionParams?.authorization, 'socket'),
    faults,
    otherClients: () => binary.clients,
  });
  const isOver = (request: IncomingMessage) => guard.isOver(request);
  const ending = systemRuntime.setInterval(() => json.endWhere(isOver), END_MS);
  ending.unref();

  return {
    faults,
    answer(request, response) {
      const refusal = sites.refusalOf(request);
      if (refusal !== undefined) {
        faults.record('other-site', request.socket.remoteAddress);
        refuse(request, response, refusal);
        return;
      }
      letRead(response, sites.foreignOriginOf(request));
      protectReader(request, response);
      const inTheClear = guard.refusalOf(request);
      if (inTheClear !== undefined) {
        faults.record('plaintext', request.socket.remoteAddress);
        refuse(request, response, inTheClear);
        return;
      }
      if (servePreflight(request, response)) return;
      if (serveConsole(request, response)) return;
      if (request.url?.startsWith('/trpc/')) trpcHttp(request, response);
      else void serveRest(request, response, contextOf(request, disconnection(response)));
    },
    upgrade(request, socket, head) {
      // A socket that breaks during the handshake has nobody else to notice.
      socket.on('error', () => socket.destroy());
      const refusal = sites.refusalOfSocket(request);
      if (refusal !== undefined) {
        faults.record('other-site', addressOf(socket));
        refuseSocket(refusal, socket);
        return;
      }
      const path = request.url?.split('?')[0];
      // The binary endpoint looks for itself, and says so to its clients in its own words.
      const inTheClear = path === '/trpc/binary' ? undefined : guard.refusalOf(request);
      if (inTheClear !== undefined) {
        faults.record('plaintext', addressOf(socket));
        refuseSocket(inTheClear, socket);
        return;
      }
      if (!guard.takesConnection(request)) {
        faults.record('too-many-connections', addressOf(socket));
        socket.end(rawResponse(429, 'text/plain', 'this address has as many connections as it may\n'));
        return;
      }
      if (path === '/trpc/binary') binary.handleUpgrade(request, socket, head);
      else if (path === '/trpc') json.handleUpgrade(request, socket, head);
      else socket.end(rawResponse(404, 'text/plain', 'there is no WebSocket here\n'));
    },
    close() {
      systemRuntime.clearInterval(ending);
      binary.close();
      json.close();
    },
  };
}

/** The client has gone before it has its answer. */
function disconnection(response: ServerResponse): CallerAbandonment {
  const abandonment = new Abandonment();
  response.on('close', () => {
    if (!response.writableEnded) abandonment.abandon(callerGone());
  });
  return abandonment;
}

export function addressOf(socket: Duplex): string | undefined {
  return socket instanceof Socket ? socket.remoteAddress : undefined;
}
