/** One HTTP server for everything that a node or a gateway serves, on one port with TLS and without. */
import { createServer, type Server } from 'node:http';
import { type AddressInfo, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { MendlogError } from '@mendlog/core';
import type { ConnectionFaults, FaultReason } from '@mendlog/transport/connection-faults';
import { withDefaults } from '../common/with-defaults.js';
import { LocalConnections } from './local-connections.js';
import { refuseRequest } from './malformed-request.js';
import { addressOf, createRequestRouter, type RequestRouter, type RouterOptions } from './request-router.js';
import type { CertificateFiles } from './tls-certificates.js';
import { type FirstBytes, serveTlsToo } from './tls-detection.js';

export interface ApiServerOptions extends RouterOptions {
  /** Of connections that speak TLS. */
  readonly psk: Uint8Array;
  /** For HTTPS. */
  readonly certificates?: CertificateFiles | undefined;
  readonly timeouts?: Partial<HttpTimeouts> | undefined;
}

/** How long a sender may take: what arrives more slowly is answered with REQUEST_TIMEOUT and cut. */
export interface HttpTimeouts {
  /** For the head of a request. */
  readonly headersMs: number;
  /** For a whole request. */
  readonly requestMs: number;
}

export interface ApiServer {
  /** Rejects with BAD_CONFIG where the address cannot be had. Returns the URL. */
  listen(address: { host: string; port: number }): Promise<string>;
  /** Of a client in this process. Undefined once the server is closed. */
  connect(): Duplex | undefined;
  close(): Promise<void>;
  /** Connections that were ended for a fault, by reason. */
  readonly faults: ConnectionFaults;
  /** For requests that reach another server. */
  readonly requests: Pick<RequestRouter, 'answer' | 'upgrade'>;
}

const TIMEOUTS_DEFAULT: HttpTimeouts = { headersMs: 10_000, requestMs: 30_000 };

export function createApiServer({ psk, certificates, ...rest }: ApiServerOptions): ApiServer {
  const timeouts = withDefaults(TIMEOUTS_DEFAULT, rest.timeouts);
  const requests = createRequestRouter(rest);
  const { faults } = requests;
  const local = new LocalConnections(requests);
  const listeners: { readonly server: Server; readonly firstBytes: FirstBytes }[] = [];
  const newListener = (): Server => {
    const server = createServer(
      {
        headersTimeout: timeouts.headersMs,
        requestTimeout: timeouts.requestMs,
        // Node.js looks only that often, every 30 s unless told.
        connectionsCheckingInterval: Math.ceil(Math.min(timeouts.headersMs, timeouts.requestMs) / 10),
      },
      requests.answer,
    );
    server.on('upgrade', requests.upgrade);
    server.on('clientError', (error, socket) => {
      const reason = faultOf(error);
      if (reason !== undefined) faults.record(reason, addressOf(socket));
      refuseRequest(error, socket);
    });
    listeners.push({
      server,
      firstBytes: serveTlsToo(server, {
        psk,
        certificates,
        timeoutMs: timeouts.headersMs,
        faults,
        log: rest.log,
      }),
    });
    return server;
  };

  return {
    faults,
    requests,
    async listen({ host, port }) {
      const server = newListener();
      await new Promise<void>((resolve, reject) => {
        server.once('error', (cause) => reject(cannotListen(host, port, cause)));
        server.listen(port, host, resolve);
      });
      return urlOf(host, (server.address() as AddressInfo).port);
    },
    connect: () => local.connect(),
    async close() {
      local.close();
      requests.close();
      await Promise.all(
        listeners.map(
          ({ server, firstBytes }) =>
            new Promise<void>((resolve) => {
              server.close(() => resolve());
              server.closeAllConnections();
              firstBytes.close();
            }),
        ),
      );
    },
  };
}

function urlOf(host: string, port: number): string {
  return `http://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}

function cannotListen(host: string, port: number, cause: Error): MendlogError {
  const code = 'code' in cause ? cause.code : undefined;
  const why =
    code === 'EADDRINUSE' ? 'the port is taken; stop what uses it or choose another' : cause.message;
  return new MendlogError('BAD_CONFIG', `cannot listen on ${host}:${port}: ${why}`, { cause });
}

/** Undefined for what is the network's fault. */
function faultOf(error: Error): FaultReason | undefined {
  const code = 'code' in error ? String(error.code) : '';
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return 'handshake-timeout';
  return code.startsWith('HPE_') ? 'garbage' : undefined;
}
