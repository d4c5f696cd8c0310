/** Serves the binary protocol on the WebSocket upgrades of an HTTP server. */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { LIMITS } from '@mendlog/core';
import { WebSocketServer } from 'ws';
import { CLUSTER_HEADER } from './cluster-label.ts';
import type { Refusal } from './connection-faults.ts';
import { formatGrant, GRANT_HEADER } from './connection-limits.ts';
import { refusalOfProtocols } from './previous-release.ts';
import { latestCommon, NODE_HEADER, PEER_PROTOCOLS, PROTOCOLS } from './protocol.ts';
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

export class BinaryAdapter extends ServedConnections<IncomingMessage> {
  readonly #options: BinaryAdapterOptions;
  readonly #server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: LIMITS.messageBytesMax,
    handleProtocols: (offered, request) => latestCommon(offered, this.#protocolsFor(request)) ?? false,
  });

  constructor(options: BinaryAdapterOptions) {
    super(options.runtime ?? systemRuntime, options);
    this.#options = options;
    this.#server.on('headers', (headers) => {
      headers.push(`${GRANT_HEADER}: ${formatGrant(this.grant)}`);
      if (options.nodeId !== undefined) headers.push(`${NODE_HEADER}: ${options.nodeId}`);
      const label = this.publishLabel();
      if (label !== undefined) headers.push(`${CLUSTER_HEADER}: ${label}`);
    });
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { remoteAddress } = request.socket;
    const refusal = this.#refusalOfProtocol(request) ?? this.refusalOf(request);
    if (refusal !== undefined) {
      this.#options.faults.record(refusal.reason, remoteAddress);
      refuse(socket, refusal);
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      const connection = this.accept(request, messageSocketOf(webSocket, socket), {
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
  }

  override close(): void {
    super.close();
    this.#server.close();
  }

  #protocolsFor(request: IncomingMessage): readonly string[] {
    return this.#options.protocols ?? (this.#options.isPeer?.(request) ? PEER_PROTOCOLS : PROTOCOLS);
  }

  #refusalOfProtocol(request: IncomingMessage): Refusal | undefined {
    const offered = request.headers['sec-websocket-protocol']?.split(/\s*,\s*/) ?? [];
    const protocols = this.#protocolsFor(request);
    if (latestCommon(offered, protocols) !== undefined) return undefined;
    const tooOld = refusalOfProtocols(offered.join(), 'the caller');
    const why = tooOld?.message ?? `this endpoint supports ${protocols.join(', ')}`;
    return { reason: 'wrong-protocol', status: '400 Bad Request', why };
  }
}

function refuse(socket: Duplex, { status, why }: Refusal): void {
  socket.once('finish', () => socket.destroy());
  const headers = 'connection: close\r\ncache-control: no-store\r\ncontent-type: text/plain';
  socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${why}\n`);
}
