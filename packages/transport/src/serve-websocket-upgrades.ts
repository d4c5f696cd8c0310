/** Serves the binary protocol on the WebSocket upgrades of an HTTP server. */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { LIMITS } from '@mendlog/core';
import { WebSocketServer } from 'ws';
import { CLUSTER_HEADER } from './cluster-label.ts';
import type { ConnectionFaults, Refusal } from './connection-faults.ts';
import { formatGrant, GRANT_HEADER } from './connection-limits.ts';
import { refusalOfProtocols } from './previous-release.ts';
import { type ConditionNotice, latestCommon, NODE_HEADER, PEER_PROTOCOLS, PROTOCOLS } from './protocol.ts';
import type { Runtime } from './runtime.ts';
import { ServedConnections, type ServedConnectionsOptions } from './served-connections.ts';
import { systemRuntime } from './system-runtime.ts';
import { messageSocketOf, PROGRESS_PONG, watchArrivals } from './websocket.ts';

export interface BinaryAdapterOptions extends ServedConnectionsOptions<IncomingMessage> {
  readonly runtime?: Runtime;
  /**
   * The node ID sent in the handshake response, so that callers can check which node they reached. A gateway has none.
   */
  readonly nodeId?: string | undefined;
  /** Protocol versions, the latest first. Defaults to all that this release supports. */
  readonly protocols?: readonly string[];
}

export interface BinaryAdapter {
  readonly connections: number;
  /** Counts of closed or rejected connections, by reason. */
  readonly faults: ConnectionFaults;
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  readonly drain: ServedConnections<IncomingMessage>['drain'];
  notify(): void;
  announce(notice: ConditionNotice): void;
  close(): void;
}

export function createBinaryAdapter(options: BinaryAdapterOptions): BinaryAdapter {
  const { faults } = options;
  const protocolsFor = (request: IncomingMessage): readonly string[] =>
    options.protocols ?? (options.isPeer?.(request) ? PEER_PROTOCOLS : PROTOCOLS);
  const served = new ServedConnections(options.runtime ?? systemRuntime, options);
  const server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: LIMITS.messageBytesMax,
    handleProtocols: (offered, request) => latestCommon(offered, protocolsFor(request)) ?? false,
  });
  server.on('headers', (headers) => {
    headers.push(`${GRANT_HEADER}: ${formatGrant(served.grant)}`);
    if (options.nodeId !== undefined) headers.push(`${NODE_HEADER}: ${options.nodeId}`);
    const label = served.publishLabel();
    if (label !== undefined) headers.push(`${CLUSTER_HEADER}: ${label}`);
  });

  const refusalOf = (request: IncomingMessage): Refusal | undefined => {
    const offered = request.headers['sec-websocket-protocol']?.split(/\s*,\s*/) ?? [];
    const protocols = protocolsFor(request);
    if (latestCommon(offered, protocols) === undefined) {
      const tooOld = refusalOfProtocols(offered.join(), 'the caller');
      const why = tooOld?.message ?? `this endpoint supports ${protocols.join(', ')}`;
      return { reason: 'wrong-protocol', status: '400 Bad Request', why };
    }
    return served.refusalOf(request);
  };

  return {
    get connections() {
      return served.size;
    },
    faults,
    handleUpgrade(request, socket, head) {
      const { remoteAddress } = request.socket;
      const refusal = refusalOf(request);
      if (refusal !== undefined) {
        faults.record(refusal.reason, remoteAddress);
        refuse(socket, refusal);
        return;
      }
      server.handleUpgrade(request, socket, head, (webSocket) => {
        const connection = served.accept(request, messageSocketOf(webSocket, socket), {
          address: remoteAddress,
          protocol: webSocket.protocol,
        });
        watchArrivals(webSocket, socket, () => {
          if (webSocket.bufferedAmount === 0) webSocket.pong(PROGRESS_PONG);
        });
        webSocket.on('message', (bytes: Buffer, isBinary: boolean) => {
          if (isBinary) connection.onMessage(bytes);
          else connection.refuse('text', 1007, 'expected a binary message');
        });
        webSocket.on('pong', () => connection.onPong());
        // After a protocol error, ws closes the connection itself. Other errors come from the network.
        webSocket.on('error', (error) => {
          const code = 'code' in error ? String(error.code) : '';
          if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') connection.fail('oversized');
          else if (code.startsWith('WS_ERR_')) connection.fail('garbage');
        });
        webSocket.on('close', () => connection.onClose());
      });
    },
    drain: (kind, timeoutMs) => served.drain(kind, timeoutMs),
    notify: () => served.notify(),
    announce: (notice) => served.announce(notice),
    close() {
      served.close();
      server.close();
    },
  };
}

function refuse(socket: Duplex, { status, why }: Refusal): void {
  socket.once('finish', () => socket.destroy());
  const headers = 'connection: close\r\ncache-control: no-store\r\ncontent-type: text/plain';
  socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${why}\n`);
}
