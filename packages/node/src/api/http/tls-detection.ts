/**
 * Serves TLS and plain HTTP on one port. The first byte distinguishes them: a TLS handshake starts with 0x16,
 * and no HTTP request does. A connection that sends nothing before the timeout is closed.
 */

import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { ConnectionFaults, FaultReason } from '@mendlog/transport/connection-faults';
import type { ServerPsk } from '@mendlog/transport/psk';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { Log } from '../../common/log.ts';
import {
  type CertificateFiles,
  followFiles,
  nearExpiryOf,
  type ServerTls,
  tlsOptions,
} from './load-and-reload-certificates.ts';

export interface FirstByteOptions {
  readonly psk: ServerPsk;
  readonly certificates?: CertificateFiles | undefined;
  readonly log: Log;
  /** Timeout for the first byte, and for the TLS handshake. */
  readonly timeoutMs: number;
  readonly faults: ConnectionFaults;
}

export interface FirstBytes {
  /** When the certificate in use expires, if that is soon or past. */
  certificateExpiresAt(): string | undefined;
  /** Closes all connections, including those that the HTTP server has handed over in an upgrade. */
  endConnections(): void;
  /** Stops listening too, and resolves when the server has closed. */
  close(): Promise<void>;
}

const TLS_HANDSHAKE = 0x16;

/**
 * Makes an HTTP server also accept TLS on its port. The server keeps the listening socket, and handles decrypted and
 * plain streams alike.
 */
export function serveTlsToo(
  server: Server,
  { psk, certificates, timeoutMs, faults, log }: FirstByteOptions,
): FirstBytes {
  const sockets = new Set<Socket>();
  // An HTTP server's own `connection` listener accepts any stream, which is how node:https works too.
  const listeners = server.listeners('connection');
  server.removeAllListeners('connection');
  const serveHttp = (socket: Socket) => {
    for (const listener of listeners) Reflect.apply(listener, server, [socket]);
  };

  let inUse = tlsOptions(psk, certificates);
  const tls = createServer({ ...inUse, handshakeTimeout: timeoutMs }, serveHttp);
  const use = (next: ServerTls): void => {
    tls.setSecureContext(next);
    inUse = next;
  };
  const unwatch = certificates && followFiles(use, { psk, files: certificates, log });
  tls.on('tlsClientError', (error, socket) => {
    const reason = faultOf(error);
    if (reason !== undefined) faults.record(reason, socket.remoteAddress);
    // Deferred, so that the TLS alert with the reason is sent first.
    systemRuntime.setImmediate(() => socket.destroy());
  });

  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    const end = () => socket.destroy();
    const giveUp = () => {
      faults.record('handshake-timeout', socket.remoteAddress);
      socket.destroy();
    };
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', end);
    socket.on('end', end);
    socket.setTimeout(timeoutMs, giveUp);
    socket.once('data', (bytes: Buffer) => {
      socket.setTimeout(0);
      socket.off('timeout', giveUp);
      socket.off('end', end);
      socket.pause();
      socket.unshift(bytes);
      if (bytes[0] === TLS_HANDSHAKE) {
        tls.emit('connection', socket);
        return;
      }
      socket.off('error', end);
      serveHttp(socket);
      socket.resume();
    });
  });

  const endConnections = (): void => {
    unwatch?.();
    for (const socket of sockets) socket.destroy();
  };
  const close = () =>
    new Promise<void>((resolve) => {
      server.close(() => resolve());
      endConnections();
    });
  return { certificateExpiresAt: () => nearExpiryOf(inUse, systemRuntime.wallMs()), endConnections, close };
}

/**
 * Classifies a TLS handshake error for the fault counters. Returns undefined for network errors, which are not the
 * client's fault.
 */
function faultOf(error: Error): FaultReason | undefined {
  const code = 'code' in error ? String(error.code) : '';
  if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT') return 'handshake-timeout';
  if (/BAD_RECORD_MAC|DECRYPT|PSK_IDENTITY/.test(code)) return 'wrong-secret';
  return code.startsWith('ERR_SSL_') ? 'garbage' : undefined;
}
