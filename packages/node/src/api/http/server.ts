/** The HTTP server of a node or gateway. It serves all APIs on one port, with and without TLS. */

import cluster from 'node:cluster';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import { WORKER_REMEDY } from '@mendlog/storage/worker-conflict-advice';
import type { FaultReason } from '@mendlog/transport/connection-faults';
import type { ServerPsk } from '@mendlog/transport/psk';
import { type Optional, withDefaults } from '../../common/with-defaults.ts';
import { SERVER_DEFAULTS } from '../../settings/server-settings.ts';
import { bind } from './bind.ts';
import { serveProbe } from './livez-readyz.ts';
import type { CertificateFiles } from './load-and-reload-certificates.ts';
import { LocalConnections } from './local-connections.ts';
import { endWith, refuseRequest } from './malformed-request.ts';
import type { Api } from './request-router.ts';
import { addressOf, createRequestRouter, type RequestRouter, type RouterOptions } from './request-router.ts';
import { refuse } from './rest-responses.ts';
import { type FirstBytes, serveTlsToo } from './tls-detection.ts';
import { asksForWebSocket } from './upgrade-offers.ts';

export interface ApiServerOptions extends RouterOptions {
  /** The pre-shared key for TLS connections. */
  readonly psk: ServerPsk;
  /** The certificate files for HTTPS. */
  readonly certificates?: CertificateFiles | undefined;
  readonly keepAliveMs?: number | undefined;
  readonly timeouts?: Optional<HttpTimeouts> | undefined;
}

/** Limits for receiving a request. A slower request gets REQUEST_TIMEOUT and is disconnected. */
export interface HttpTimeouts {
  /** Time to receive the headers. Defaults to 10,000. */
  readonly headersMs: number;
  /** Time to receive the whole request. Defaults to 30,000. */
  readonly requestMs: number;
}

export interface ApiServer extends Pick<RequestRouter, 'drain' | 'notify' | 'announce' | 'faults'> {
  /**
   * Starts listening, and resolves to the server's URL. Rejects with BAD_CONFIG if the address cannot be bound. Workers
   * of node:cluster share the port only if `isShared` is set, because a node's URL must lead to that node.
   */
  listen(address: { host: string; port: number; isShared?: boolean }): Promise<string>;
  /** Opens a connection for an in-process client. Returns undefined once the server is closed. */
  connect(): Duplex | undefined;
  /** Serves a connection that another thread has accepted. */
  accept: LocalConnections['accept'];
  /** When the HTTPS certificate expires, if that is soon or past. */
  certificateExpiresAt(): string | undefined;
  /** Ends the connections to the listening ports, which serve only probes from then on. */
  closePorts(): void;
  close(): Promise<void>;
  /** Handlers for mounting the API on another HTTP server. */
  readonly requests: Pick<RequestRouter, 'answer' | 'upgrade'>;
}

const PORT_CLOSED =
  'this node is mounted with authorize and has no secret, so its own port is closed: use the mounted path, or give the node a secret';
const TIMEOUTS_DEFAULT: HttpTimeouts = { headersMs: 10_000, requestMs: 30_000 };

export function createHttpServer(api: Api, { psk, certificates, ...rest }: ApiServerOptions): ApiServer {
  const timeouts = withDefaults(TIMEOUTS_DEFAULT, rest.timeouts);
  const requests = createRequestRouter(api, rest);
  const { faults } = requests;
  const local = new LocalConnections(requests);
  const listeners: FirstBytes[] = [];
  let refusal: MendlogError | undefined;
  const newListener = (): Server => {
    const server = createServer(
      {
        shouldUpgradeCallback: (request) => request.method === 'CONNECT' || asksForWebSocket(request),
        keepAliveTimeout: rest.keepAliveMs ?? SERVER_DEFAULTS.http.keepAliveMs,
        headersTimeout: timeouts.headersMs,
        requestTimeout: timeouts.requestMs,
        // Node.js checks the timeouts only at this interval, which defaults to 30 s.
        connectionsCheckingInterval: Math.ceil(Math.min(timeouts.headersMs, timeouts.requestMs) / 10),
      },
      (request, response) => {
        if (refusal === undefined) requests.answer(request, response);
        else if (!serveProbe(request, response, rest.readiness)) refuse(request, response, refusal);
      },
    );
    server.on('upgrade', (request, socket, head) => {
      if (refusal === undefined) requests.upgrade(request, socket, head);
      else
        endWith(
          socket.on('error', () => socket.destroy()),
          refusal.httpStatus,
          `${refusal.message}\n`,
        );
    });
    server.on('clientError', (error, socket) => {
      const reason = faultOf(error);
      if (reason !== undefined) faults.record(reason, addressOf(socket));
      refuseRequest(error, socket);
    });
    listeners.push(
      serveTlsToo(server, { psk, certificates, timeoutMs: timeouts.headersMs, faults, log: rest.log }),
    );
    return server;
  };

  return {
    faults,
    requests,
    async listen({ host, port, isShared = false }) {
      const server = newListener();
      const bound = await bind(server, { port, host, exclusive: !isShared }).catch((cause: Error) => {
        throw cannotListen(host, port, cause);
      });
      server.on('error', ({ message }) => rest.log.warn('cannot accept a connection', { error: message }));
      return urlOf(bound, (server.address() as AddressInfo).port);
    },
    connect: () => local.connect(),
    accept: (stream, caller) => local.accept(stream, caller),
    drain: requests.drain,
    notify: requests.notify,
    announce: requests.announce,
    certificateExpiresAt: () => listeners[0]?.certificateExpiresAt(),
    closePorts() {
      refusal = new MendlogError('UNAUTHORIZED', PORT_CLOSED);
      for (const listener of listeners) listener.endConnections();
    },
    async close() {
      local.close();
      requests.close();
      await Promise.all(listeners.map((listener) => listener.close()));
    },
  };
}

function urlOf(host: string, port: number): string {
  return `http://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}

function cannotListen(host: string, port: number, cause: Error): MendlogError {
  const code = 'code' in cause ? cause.code : undefined;
  const remedy = cluster.isWorker ? WORKER_REMEDY : 'free it or choose another';
  const reason = code === 'EADDRINUSE' ? `the port is in use; ${remedy}` : cause.message;
  return new MendlogError('BAD_CONFIG', `cannot listen on ${host}:${port}: ${reason}`, { cause });
}

/**
 * Classifies an HTTP client error for the fault counters. Returns undefined for network errors, which are not the
 * client's fault.
 */
function faultOf(error: Error): FaultReason | undefined {
  const code = 'code' in error ? String(error.code) : '';
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return 'handshake-timeout';
  return code.startsWith('HPE_') ? 'garbage' : undefined;
}
