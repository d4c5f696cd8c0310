/** The network abstraction: sockets that deliver whole messages in order. Production uses websocket.ts. */

import type { Duplex } from 'node:stream';
import type { MendlogError } from '@mendlog/core';
import type { Grant } from './connection-limits.ts';
import type { Runtime } from './runtime.ts';

/**
 * The priority of a message between nodes: `control` for heartbeats, `call` for requests that a caller waits for, and
 * `bulk` for repair and other background transfers. See link/link.ts.
 */
export type Lane = 'control' | 'call' | 'bulk';

export interface MessageSocket {
  readonly isOpen: boolean;
  /** Bytes that were sent and have not left this process. */
  readonly bufferedBytes: number;
  /** Sends a message. Only a Link uses `lane` and `callId`; a plain socket ignores them. */
  send(bytes: Uint8Array, lane?: Lane, callId?: number): void;
  ping(): void;
  /** Closes after the messages that were sent, with a WebSocket close code. */
  close(code: number, reason: string): void;
  terminate(): void;
}

export interface SocketEvents {
  onMessage(bytes: Uint8Array): void;
  onPong(): void;
  /** Fires when the socket has closed, even if it never opened. It is always the last event. */
  onClose(code: number, reason: string): void;
}

export interface Handshake {
  readonly grant: Grant;
  readonly protocol: string;
  /** The ID of the node that accepted the connection. Gateways send none. */
  readonly node?: string | undefined;
  /** The formatted ClusterLabel of the process that accepted the connection, if it has one. */
  readonly cluster?: string | undefined;
}

export interface DialEvents extends SocketEvents {
  onOpen(socket: MessageSocket, handshake: Handshake): void;
  /** Fires while a message is slow to arrive, in either direction, but its bytes are still moving. */
  onProgress(): void;
  /** The server rejected the handshake. */
  onRefused(refusal: MendlogError): void;
  onUnreachable(error: MendlogError): void;
}

/** Starts connecting. No event fires before it returns. */
export type Dial = (target: SocketTarget, events: DialEvents) => Pick<MessageSocket, 'terminate'>;

/** A connection's only dependencies on the outside world. */
export interface NetworkPorts {
  readonly runtime: Runtime;
  readonly dial: Dial;
}

export interface SocketTarget {
  readonly url: string;
  readonly path: string;
  readonly token: string | undefined;
  /** If set, nodes that are not on loopback are reached over TLS. */
  readonly psk: Uint8Array | undefined;
  readonly tls: 'off-loopback' | 'always';
  /** Protocol versions to offer, the latest first. Defaults to all that this release supports. */
  readonly protocols?: readonly string[] | undefined;
  /** Which address to try first if the name has several, modulo their number. Defaults to 0. */
  readonly firstAddress?: number;
  /** A stream to an in-process node, used instead of the network. */
  readonly stream?: Duplex | undefined;
}
