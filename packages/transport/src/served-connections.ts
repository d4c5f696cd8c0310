/**
 * The connections that a process serves. Peers have a limit of their own, which clients cannot use up.
 * Connections are pinged, so that one whose other end is gone, or stalls within a message, is closed.
 */

import { type ErrorShape, LIMITS } from '@mendlog/core';
import { type ClusterLabel, formatLabel } from './cluster-label.ts';
import type { ConnectionFaults, Refusal } from './connection-faults.ts';
import { GRANT_DEFAULT, type Grant } from './connection-limits.ts';
import type { ConditionNotice } from './protocol.ts';
import type { Runtime } from './runtime.ts';
import { type CallHandler, ServedConnection } from './served-connection.ts';
import type { MessageSocket } from './socket.ts';
import { type Task, tasksOf } from './tasks/index.ts';

/** The options of ServedConnections. `Request` is the type of a connection's handshake request. */
export interface ServedConnectionsOptions<Request> {
  /** Returns the handler of a connection's calls. */
  readonly handlerFor: (request: Request) => CallHandler;
  /** Returns the reason to reject a handshake, before anything is spent on it. */
  readonly admit?: (request: Request) => Refusal | undefined;
  /** Whether a handshake comes from a node or gateway. By default, all connections count as clients. */
  readonly isPeer?: (request: Request) => boolean;
  /** Whether a client's token has expired or was revoked since the handshake. */
  readonly isRevoked?: (request: Request) => boolean;
  /** Whether to send each new connection a membership notice (NOTICE_ID), since its caller may have missed one. */
  readonly hasNotice?: (() => boolean) | undefined;
  /** Returns the process's cluster, which callers compare with the one that they expect. */
  readonly clusterLabel?: (() => ClusterLabel | undefined) | undefined;
  readonly faults: ConnectionFaults;
  /** The maximum number of client connections. */
  readonly connectionsMax?: number;
  readonly peerConnectionsMax?: number;
  /** The limit for the unsent responses of all clients. */
  readonly unsentBytesMax?: number;
  /** What each connection may have in flight. */
  readonly grant?: Grant;
  /** The ping interval. A connection is closed after two to three intervals without a message. */
  readonly pingMs?: number;
  /** Converts what a handler throws to the error that the caller receives. */
  readonly toErrorShape: (thrown: unknown) => ErrorShape;
}

export type ConnectionKind = 'clients' | 'peers';

const PING_MS = 10_000;
/** How long a connection can outlive its token. */
const REVOCATION_MS = 500;

export class ServedConnections<Request> {
  readonly grant: Grant;
  readonly #runtime: Runtime;
  readonly #options: ServedConnectionsOptions<Request>;
  readonly #clients = new Map<ServedConnection, Request>();
  readonly #peers = new Map<ServedConnection, Request>();
  readonly #tasks: readonly Task[];
  #condition: ConditionNotice = { aside: null };
  #label: string | undefined;

  constructor(runtime: Runtime, options: ServedConnectionsOptions<Request>) {
    this.#runtime = runtime;
    this.#options = options;
    this.grant = options.grant ?? GRANT_DEFAULT;
    // Messages that arrived while this process was busy are read before a connection counts as silent.
    const ping = () =>
      runtime.setImmediate(() => {
        for (const connection of this.#all) connection.checkAlive();
      });
    this.#tasks = [
      tasksOf(runtime)
        .every('pings', options.pingMs ?? PING_MS, ping)
        .withoutBackoff()
        .unref(),
      tasksOf(runtime)
        .every('token-check', REVOCATION_MS, () => {
          this.#closeRevoked();
          this.publishLabel();
        })
        .withoutBackoff()
        .unref(),
    ];
  }

  get size(): number {
    return this.#clients.size + this.#peers.size;
  }

  /** Returns the reason to reject a handshake, or undefined if it may be accepted. */
  refusalOf(request: Request): Refusal | undefined {
    const { admit, isPeer, connectionsMax, peerConnectionsMax } = this.#options;
    const refusal = admit?.(request);
    if (refusal !== undefined) return refusal;
    const [open, max] = isPeer?.(request)
      ? [this.#peers.size, peerConnectionsMax ?? LIMITS.peerConnectionsMax]
      : [this.#clients.size, connectionsMax ?? LIMITS.connectionsMax];
    if (open < max) return undefined;
    return {
      reason: 'too-many-connections',
      status: '503 Service Unavailable',
      why: `there are ${max} connections already`,
    };
  }

  /** Starts serving a socket. The caller must forward the socket's events to the returned connection. */
  accept(
    request: Request,
    socket: MessageSocket,
    { address, protocol }: { readonly address?: string | undefined; readonly protocol: string },
  ): ServedConnection {
    const { handlerFor, isPeer, toErrorShape, faults } = this.#options;
    const group = isPeer?.(request) ? this.#peers : this.#clients;
    const connection: ServedConnection = new ServedConnection(socket, {
      runtime: this.#runtime,
      toErrorShape,
      grant: this.grant,
      isPeer: group === this.#peers,
      protocol,
      handler: handlerFor(request),
      onFault: (reason) => faults.record(reason, address),
      onBacklog: () => this.#limitUnsent(),
      onClose: () => group.delete(connection),
    });
    group.set(connection, request);
    // Defer the notices, so that they follow the handshake response.
    if (this.#options.hasNotice?.()) this.#runtime.setImmediate(() => connection.notify());
    if (this.#condition.aside !== null)
      this.#runtime.setImmediate(() => connection.announce(this.#condition));
    return connection;
  }

  /** Notifies all connections that the cluster's members or their addresses have changed (NOTICE_ID). */
  notify(): void {
    this.publishLabel();
    for (const connection of this.#all) connection.notify();
  }

  /** Returns the cluster's label for a handshake, and sends it to the clients if it has changed. */
  publishLabel(): string | undefined {
    const current = this.#options.clusterLabel?.();
    const label = current && formatLabel(current);
    if (label !== undefined && label !== this.#label)
      for (const connection of this.#clients.keys()) connection.relabel(label);
    this.#label = label;
    return label;
  }

  /**
   * Sends a notice of this node's health (CONDITION_ID). Peers always get it, and then fetch the details. Clients use
   * only the notice itself, so they get it only if `aside` or the silent peers have changed.
   */
  announce(notice: ConditionNotice): void {
    const { aside, silent = [] } = this.#condition;
    // @mutation silent-node-not-announced
    const concernsClients = notice.aside !== aside || (notice.silent ?? []).join() !== silent.join();
    const connections = concernsClients ? this.#all : this.#peers.keys();
    this.#condition = notice;
    for (const connection of connections) connection.announce(notice);
  }

  /** Drains the open connections of one kind. The caller must not accept more of that kind. */
  async drain(kind: ConnectionKind, timeoutMs: number): Promise<void> {
    const group = kind === 'peers' ? this.#peers : this.#clients;
    await Promise.all([...group.keys()].map((connection) => connection.drain(timeoutMs)));
  }

  close(): void {
    for (const task of this.#tasks) task.stop();
    for (const connection of this.#all) connection.terminate();
  }

  get #all(): ServedConnection[] {
    return [...this.#clients.keys(), ...this.#peers.keys()];
  }

  /** Disconnects the client with the most unsent bytes if the total for all clients exceeds the limit. */
  #limitUnsent(): void {
    let bytes = 0;
    let worst: ServedConnection | undefined;
    for (const connection of this.#clients.keys()) {
      bytes += connection.unsentBytes;
      if (connection.unsentBytes > (worst?.unsentBytes ?? 0)) worst = connection;
    }
    if (bytes > (this.#options.unsentBytesMax ?? LIMITS.binaryResponseBytesMax)) worst?.dropUnread();
  }

  #closeRevoked(): void {
    for (const [connection, request] of this.#clients)
      if (this.#options.isRevoked?.(request))
        connection.refuse('no-token', 1008, 'the token has expired or was revoked');
  }
}
