/**
 * Routes the requests of a node or gateway by path:
 *
 *   /trpc/binary   WebSocket, binary: peers and the Mendlog client
 *   /trpc          WebSocket, JSON: standard tRPC clients
 *   /trpc/...      HTTP, JSON: standard tRPC clients
 *   /livez /readyz probes
 *   anything else  REST
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { drainingError, LIMITS, MendlogError } from '@mendlog/core';
import { requestAbandoned } from '@mendlog/core/quorum';
import { Abandonment } from '@mendlog/transport/abandonment';
import { BinaryAdapter } from '@mendlog/transport/adapter';
import type { ClusterLabel } from '@mendlog/transport/cluster-label';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import type { ConditionNotice } from '@mendlog/transport/protocol';
import type { Runtime } from '@mendlog/transport/runtime';
import type { ConnectionKind } from '@mendlog/transport/served-connections';
import { tasksOf } from '@mendlog/transport/tasks';
import { traceContextOf } from '@mendlog/transport/tracing';
import type { AnyTRPCRouter } from '@trpc/server';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import type { Log } from '../../common/log.ts';
import { NOBODY } from '../../protocol/identity.ts';
import { abandonmentOf, type CallerAbandonment } from '../../protocol/request-caller.ts';
import type { Login } from '../access/login.ts';
import { watchStanding } from '../access/watch-standing.ts';
import type { CallContext, Declaration } from '../calls/call-pipeline.ts';
import { trpcErrorOf } from '../calls/json-call.ts';
import { conditionHeaderIn } from '../calls/write-headers.ts';
import type { AdmissionControl } from '../overload/admission-control.ts';
import { BodyBudget } from '../overload/body-budget.ts';
import { type ResponseAccount, ResponseBudget } from '../overload/response-budget.ts';
import { type Subscriber, TailPacer } from '../overload/tail-pacer.ts';
import { RequestGuard, type RequestGuardOptions } from './authenticate-and-rate-limit.ts';
import { binaryEndpoint } from './binary-dispatch.ts';
import type { OriginGuard } from './block-cross-site-requests.ts';
import { type CallOutput, callContext, trpcContext } from './call-context.ts';
import { serveConsole } from './console-page.ts';
import { forbidCaching, letRead, protectReader, servePreflight } from './cors-headers.ts';
import { decodeScheduler } from './decode-scheduler.ts';
import type { Drainable } from './drain-and-shut-down.ts';
import type { RouteTable } from './find-route.ts';
import { JsonSockets } from './json-sockets.ts';
import { isAnonymousHealthCheck, type Readiness, serveProbe } from './livez-readyz.ts';
import type { Exchange, Intake } from './log-body.ts';
import { endWith, refuseSocket } from './malformed-request.ts';
import { OpenResponses } from './open-responses.ts';
import { type BodyLimits, collect, withJsonAccount } from './request-body.ts';
import { eventStreamSink, HttpResponseAccounts, socketSink } from './response-sinks.ts';
import { serveRest } from './rest.ts';
import { refuse } from './rest-responses.ts';
import type { SpreadPeers } from './spread-viewers.ts';
import { StandIns } from './stand-ins.ts';
import { StreamPings } from './stream-pings.ts';
import { EVENT_STREAM_HEADERS, serveEvents } from './trpc-events.ts';
import {
  type Procedures,
  parseTrpcRequest,
  retryHeaderOf,
  serveTrpc,
  TRPC_PATH,
  type TrpcRequest,
} from './trpc-request.ts';
import { spacedPingMs, type ViewerConnections } from './viewer-connections.ts';

/** What a server serves: the calls of each kind of connection, and the REST routes. */
export interface Api {
  /** The calls on binary connections, by path. */
  readonly declarations: ReadonlyMap<string, Declaration>;
  readonly procedures: Procedures;
  readonly router: AnyTRPCRouter;
  readonly rest: RouteTable;
}

export interface RouterOptions extends RequestGuardOptions {
  readonly runtime: Runtime;
  readonly gate: AdmissionControl;
  readonly sites: OriginGuard;
  readonly log: Log;
  readonly readiness: () => Readiness;
  /**
   * Whether the cluster's membership has ever changed. If so, each new binary connection gets a change notification.
   */
  readonly hasNotice?: () => boolean;
  /** Returns the process's cluster, which callers compare with the one that they expect. */
  readonly clusterLabel?: () => ClusterLabel | undefined;
  /** The ID that a node gives in the handshake of binary connections. A gateway has none. */
  readonly nodeId?: string;
  readonly viewers: ViewerConnections;
  /** The nodes with which a node shares its viewers. */
  readonly peers?: SpreadPeers;
}

export interface RequestRouter extends Drainable {
  answer(request: IncomingMessage, response: ServerResponse, login?: Login): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, login?: Login): void;
  /** Tells the callers on binary connections that the members or their addresses have changed. */
  notify(): void;
  /** Tells the binary connections that the condition of this node has changed. */
  announce(notice: ConditionNotice): void;
  /** Closes all WebSockets. */
  close(): void;
  /** Counts connections closed because of a fault, by reason. */
  readonly faults: ConnectionFaults;
}

/** How often connections are checked for an expired or revoked token. */
const TOKEN_CHECK_MS = 500;
/** A tRPC response is in memory twice: as the results of its batch, and as their JSON text. */
const TRPC_RESPONSE_COPIES = 2;

export function createRequestRouter(
  api: Api,
  { runtime, gate, sites, log, readiness, nodeId, hasNotice, clusterLabel, ...rest }: RouterOptions,
): RequestRouter {
  const guard = new RequestGuard(rest, runtime);
  const { viewers, peers } = rest;
  const server = { clock: runtime, gate, log };
  const budget = new ResponseBudget(runtime);
  const tails = new TailPacer(runtime);
  const openAccount = (socket: Duplex): ResponseAccount => {
    const disconnect = () => {
      faults.record('answers-unread', addressOf(socket));
      socket.destroy();
    };
    const account = budget.open(disconnect, () => tails.wake());
    if (socket.destroyed) account.close();
    else socket.once('close', account.close);
    return account;
  };
  const accounts = new HttpResponseAccounts(openAccount);
  const socketOutput = (socket: Duplex, format: Subscriber['format']) => {
    const account = openAccount(socket);
    const sink = socketSink(socket, account);
    return { responses: sink, paced: tails.pacingOf({ account, sink, format }) };
  };
  const eventStreamOutput = (response: ServerResponse): CallOutput => {
    const account = accounts.accountOf(response);
    const sink = eventStreamSink(response, account);
    return { responses: sink, paced: tails.pacingOf({ account, sink, format: 'json' }) };
  };
  const intake: Intake = {
    budget: new BodyBudget(runtime),
    nextSlice: decodeScheduler(runtime),
    charge: (caller, bytes) => guard.charge(caller, bytes),
  };
  const responses = new OpenResponses();
  const draining = new Set<ConnectionKind>();
  const contextOf = (
    request: IncomingMessage,
    { abandonment, responses, paced }: Pick<CallContext, 'abandonment'> & CallOutput,
    authorization = request.headers.authorization,
    channel: 'request' | 'socket' = 'request',
  ): CallContext =>
    callContext(server, guard.callerOf(request, authorization, channel), {
      abandonment,
      responses,
      paced,
      traceparent: traceContextOf(request.headers),
      deadlineMs: Number.POSITIVE_INFINITY,
      bytes: Number(request.headers['content-length'] ?? 0),
      conditionHeader: conditionHeaderIn(request.headers),
    });
  /**
   * The requests that arrived after draining began, which are refused. A request that arrived earlier counts as in
   * flight and is still executed, even if its body is incomplete.
   */
  const lateRequests = new WeakSet<IncomingMessage>();
  const httpContextOf = (
    request: IncomingMessage,
    abandonment: CallerAbandonment,
    { responses, paced }: CallOutput,
  ): CallContext => {
    const context = contextOf(request, { abandonment, responses, paced });
    return lateRequests.has(request) ? { ...context, refusal: drainingError() } : context;
  };
  const asViewer = (context: CallContext, response: ServerResponse): CallContext => ({
    ...context,
    refusal: context.refusal ?? viewers.admit(response),
    pingMs: spacedPingMs(viewers.usage.used),
  });
  const trpcHttp = createHTTPHandler({
    router: api.router,
    basePath: TRPC_PATH,
    allowMethodOverride: true,
    maxBodySize: LIMITS.jsonBodyBytesMax,
    async createContext({ req, res, info }) {
      const abandonment = abandonmentOf(info.signal);
      if (info.type === 'subscription') responses.markEndless(res);
      const output =
        info.type === 'subscription'
          ? eventStreamOutput(res)
          : { responses: accounts.sinkOf(res, TRPC_RESPONSE_COPIES) };
      const context = httpContextOf(req, abandonment, output);
      await untilChunksArrived(req, context, intake);
      return trpcContext(
        info.type === 'subscription' ? asViewer(context, res) : { ...context, standIns: StandIns.of(res) },
        req,
        info.calls.length,
      );
    },
    responseMeta: ({ errors, info }) => ({
      headers: {
        vary: 'origin',
        ...(info?.type === 'subscription' && EVENT_STREAM_HEADERS),
        ...retryHeaderOf(errors),
      },
    }),
  });
  const pings = new StreamPings(runtime);
  const serveCalls = (exchange: Exchange, call: TrpcRequest): Promise<void> => {
    if (call.procedures[0]?.declared.type !== 'subscription') return serveTrpc(exchange, call);
    const ctx = trpcContext(asViewer(exchange.streamed('endless'), exchange.response), exchange.request, 1);
    return serveEvents(exchange, { router: api.router, pings, ctx, call });
  };
  const faults = new ConnectionFaults({ warn: (message, fields) => log.warn(message, fields) });
  const binary = new BinaryAdapter({
    runtime,
    nodeId,
    hasNotice,
    clusterLabel,
    ...binaryEndpoint(
      api.declarations,
      guard,
      server,
      ({ socket }: IncomingMessage) => socketOutput(socket, 'binary').paced,
    ),
    faults,
  });
  const json = new JsonSockets({
    router: api.router,
    runtime,
    // tRPC does not signal the cancellation of a single call here, only the loss of the connection.
    async createContext({ req, info }) {
      const authorization = authorizationIn(info.connectionParams);
      await new Promise<void>((resolve) => guard.afterLookup(req, resolve, authorization));
      const context = contextOf(req, { abandonment: abandonmentOf(info.signal) }, authorization, 'socket');
      // An authentication error would persist for the life of the socket. For a temporary one, close the socket so that
      // the client reconnects.
      if (context.refusal?.code === 'UNAVAILABLE') throw context.refusal;
      return context;
    },
    faults,
    outputOf: (socket) => socketOutput(socket, 'json'),
    connectionsMax: viewers.socketsMax,
    peers,
  });
  const tokenCheck = watchStanding(
    runtime,
    { task: 'json-token-check', everyMs: TOKEN_CHECK_MS, standing: () => rest.access?.standing() },
    () => json.closeWhere((request) => guard.isRevoked(request)),
  );

  return {
    faults,
    answer(request, response, login) {
      guard.assignLogin(request, login);
      responses.add(response);
      forbidCaching(response);
      if (draining.size > 0) {
        lateRequests.add(request);
        response.setHeader('connection', 'close');
      }
      if (serveProbe(request, response, readiness)) return;
      const refusal = sites.refusalOf(request);
      if (refusal !== undefined) {
        faults.record('other-site', request.socket.remoteAddress);
        refuse(request, response, refusal);
        return;
      }
      letRead(response, sites.foreignOriginOf(request));
      protectReader(request, response);
      const plaintextError = guard.refusalOf(request);
      if (plaintextError !== undefined && !isAnonymousHealthCheck(request)) {
        faults.record('plaintext', request.socket.remoteAddress);
        guard.noteRefusal(request);
        refuse(request, response, plaintextError);
        return;
      }
      if (servePreflight(request, response)) return;
      if (serveConsole(request, response)) return;
      guard.afterLookup(request, () => {
        if (request.socket.destroyed) return;
        const isTrpc = request.url?.startsWith(TRPC_PATH) === true;
        const calls = isTrpc ? parseTrpcRequest(api.procedures, request) : undefined;
        if (isTrpc && calls === undefined) return trpcHttp(request, response);
        const output = { responses: accounts.sinkOf(response, isTrpc ? TRPC_RESPONSE_COPIES : 1) };
        const context = httpContextOf(request, disconnection(response), output);
        const streamed = (length: 'finite' | 'endless'): CallContext => {
          if (length === 'endless') responses.markEndless(response);
          return { ...context, ...eventStreamOutput(response) };
        };
        const exchange = { request, response, intake, context, streamed };
        if (calls === undefined) tasksOf(runtime).watch('rest-requests', serveRest(api.rest, exchange));
        else tasksOf(runtime).watch('trpc-requests', serveCalls(exchange, calls));
      });
    },
    upgrade(request, socket, head, login) {
      guard.assignLogin(request, login);
      // Nothing else handles socket errors during the handshake.
      socket.on('error', () => socket.destroy());
      const path = request.url?.split('?')[0];
      const refusal = sites.refusalOfSocket(request);
      if (refusal !== undefined) {
        faults.record('other-site', addressOf(socket));
        refuseSocket(refusal, socket);
        return;
      }
      // The binary endpoint does this check itself, and reports it in the format that its clients expect.
      const plaintextError = path === '/trpc/binary' ? undefined : guard.refusalOf(request);
      if (plaintextError !== undefined) {
        faults.record('plaintext', addressOf(socket));
        guard.noteRefusal(request);
        refuseSocket(plaintextError, socket);
        return;
      }
      // The Mendlog client quotes the body of a refusal in its own error.
      const turnAway = (error: MendlogError): void =>
        path === '/trpc/binary'
          ? endWith(socket, error.httpStatus, `${error.message}\n`)
          : refuseSocket(error, socket);
      if (!guard.admitConnection(request)) {
        faults.record('too-many-connections', addressOf(socket));
        turnAway(new MendlogError('RATE_LIMITED', 'too many connections from this address'));
        return;
      }
      const accept = () => {
        if (draining.has(path === '/trpc/binary' && guard.isPeer(request) ? 'peers' : 'clients'))
          turnAway(
            new MendlogError('UNAVAILABLE', 'the server is shutting down', { details: { isDraining: true } }),
          );
        else if (path === '/trpc/binary') binary.handleUpgrade(request, socket, head);
        else if (path !== '/trpc')
          turnAway(new MendlogError('NOT_FOUND', 'no WebSocket endpoint at this path'));
        else {
          const full = viewers.admit(socket);
          if (full === undefined) json.handleUpgrade(request, socket, head);
          else turnAway(full);
        }
      };
      if (path === '/trpc/binary') guard.afterLookup(request, accept);
      else accept();
    },
    notify: () => binary.notify(),
    announce: (notice) => binary.announce(notice),
    async drain(kind, timeoutMs) {
      draining.add(kind);
      const others = kind === 'clients' ? [responses.drain(timeoutMs), json.drain(timeoutMs)] : [];
      await Promise.all([binary.drain(kind, timeoutMs), ...others]);
    },
    close() {
      tokenCheck.stop();
      binary.close();
      json.close();
    },
  };
}

/**
 * Waits for a chunked body to arrive, and charges it to the body budget meanwhile. Nothing else would bound it: tRPC
 * buffers a body as fast as it comes, and admission control knows only a declared length.
 */
async function untilChunksArrived(
  request: IncomingMessage,
  { refusal, identity }: CallContext,
  limits: BodyLimits,
): Promise<void> {
  const isRefused = refusal !== undefined || identity === NOBODY;
  if (isRefused || request.complete || request.headers['transfer-encoding'] === undefined) return;
  try {
    await withJsonAccount(limits, (bytesMax, account) => collect(request, bytesMax, account));
  } catch (thrown) {
    request.resume();
    throw trpcErrorOf(thrown);
  }
}

/** Connection parameters stand in for headers, so their names are case-insensitive too. */
function authorizationIn(
  parameters: Readonly<Record<string, string | undefined>> | null,
): string | undefined {
  return Object.entries(parameters ?? {}).find(([name]) => name.toLowerCase() === 'authorization')?.[1];
}

/** Signals that the client disconnected before the response was sent. */
function disconnection(response: ServerResponse): CallerAbandonment {
  const abandonment = new Abandonment();
  response.on('close', () => {
    if (!response.writableEnded) abandonment.abandon(requestAbandoned());
  });
  return abandonment;
}

export function addressOf(socket: Duplex): string | undefined {
  return socket instanceof Socket ? socket.remoteAddress : undefined;
}
