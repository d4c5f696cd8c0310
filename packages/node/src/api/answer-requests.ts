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
import { timers } from '@mendlog/transport/timers';
import { isTraceparent } from '@mendlog/transport/tracing';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import { router } from '../calls/all-calls.js';
import type { Log } from '../log.js';
import { abandonmentOf, type CallerAbandonment } from '../request-caller.js';
import { answerCall } from './answer-call.js';
import type { GatewayAnswers, NodeAnswers } from './answer-table.js';
import type { CallGate } from './call-gate.js';
import { answerConsole } from './console-page.js';
import { errorShapeOf } from './error-shape.js';
import { JsonSockets } from './json-sockets.js';
import { retryAfterOf } from './problems.js';
import type { CallContext } from './procedure.js';
import { rawAnswer, refuseSocket } from './refused-request.js';
import { type CallerContext, RequestGuard, type RequestGuardOptions } from './request-guard.js';
import { answerRest, refuse } from './rest.js';
import { answerPreflight, letRead, protectReader } from './site-answers.js';
import type { SiteGuard } from './site-guard.js';

export interface AnswersOptions extends RequestGuardOptions {
  readonly answers: NodeAnswers | GatewayAnswers;
  readonly gate: CallGate;
  readonly sites: SiteGuard;
  readonly log: Log;
}

export interface RequestAnswerer {
  answer(request: IncomingMessage, response: ServerResponse): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  /** Ends the WebSockets. */
  close(): void;
  /** Connections that were ended for a fault, by reason. */
  readonly faults: ConnectionFaults;
}

type CallCircumstances = Pick<CallContext, 'abandonment' | 'traceparent' | 'deadlineMs' | 'bytes'>;

/** How long a connection outlives the token that it began with. */
const END_MS = 500;

export function answerRequests({ gate, sites, log, ...rest }: AnswersOptions): RequestAnswerer {
  const guard = new RequestGuard(rest);
  // Field by field: in Node.js 20 an object that begins with a spread and goes on gets a shape of its own each time.
  const callContext = (who: CallerContext, how: CallCircumstances): CallContext => ({
    identity: who.identity,
    address: who.address,
    answers: who.answers,
    refusal: who.refusal,
    spend: who.spend,
    abandonment: how.abandonment,
    traceparent: how.traceparent,
    deadlineMs: how.deadlineMs,
    bytes: how.bytes,
    log,
    gate,
  });
  const contextOf = (
    request: IncomingMessage,
    abandonment: CallerAbandonment,
    shown = request.headers.authorization,
    way: 'request' | 'socket' = 'request',
  ): CallContext =>
    callContext(guard.callerOf(request, shown, way), {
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
    faults,
    admit: (request) => guard.refusalOfConnection(request),
    isPeer: (request) => guard.isPeer(request),
    otherClients: () => json.connections,
    answerer: (request) => {
      const caller = guard.callerOf(request);
      return (asked) => answerCall(callContext(caller, asked), asked);
    },
    toErrorShape(thrown) {
      const shape = errorShapeOf(thrown);
      // Clients of earlier builds know no other word for "later".
      return shape.code === 'RATE_LIMITED' ? { ...shape, code: 'OVERLOADED' } : shape;
    },
  });
  const json: JsonSockets = new JsonSockets({
    // Of a call by itself its handler says nothing: its caller has gone with the connection.
    createContext: ({ req, info }) =>
      contextOf(req, abandonmentOf(info.signal), info.connectionParams?.authorization, 'socket'),
    faults,
    otherClients: () => binary.clients,
  });
  const isOver = (request: IncomingMessage) => guard.isOver(request);
  const ending = timers.setInterval(() => {
    binary.endWhere(isOver);
    json.endWhere(isOver);
  }, END_MS);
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
      if (answerPreflight(request, response)) return;
      if (answerConsole(request, response)) return;
      if (request.url?.startsWith('/trpc/')) trpcHttp(request, response);
      else void answerRest(request, response, contextOf(request, disconnection(response)));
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
        socket.end(rawAnswer(429, 'text/plain', 'this address has as many connections as it may\n'));
        return;
      }
      if (path === '/trpc/binary') binary.handleUpgrade(request, socket, head);
      else if (path === '/trpc') json.handleUpgrade(request, socket, head);
      else socket.end(rawAnswer(404, 'text/plain', 'there is no WebSocket here\n'));
    },
    close() {
      timers.clearInterval(ending);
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
