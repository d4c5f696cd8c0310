/**
 * The other nodes of the cluster: a connection to each, and whether it is alive.
 *
 * A peer is alive while its connection is open and a heartbeat was answered lately. A heartbeat tells
 * who answers: a peer whose address leads to another node is never alive. It also tells who asks, once
 * that node listens: whoever waits to connect to it then does so at once.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import type { Timer } from '@mendlog/transport/runtime';
import type { NetworkPorts } from '@mendlog/transport/socket';
import type { Log } from '../../common/log.js';
import type { CallsOf } from '../protocol/handler-types.js';
import type { Heartbeat, HeartbeatRequest } from '../protocol/heartbeat.js';
import type { peer as peerProcedures } from '../protocol/peer-procedures.js';

export interface PeersOptions extends NetworkPorts {
  readonly self: string;
  /** URL by node id, this node's own included. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly token: string;
  /** Of connections to peers that are not on loopback. */
  readonly psk: Uint8Array;
  /** Of a process that cannot know yet how the nodes read the secret. */
  readonly otherKeys?: readonly ConnectionKey[];
  readonly log: Log;
  /** What peers are told of this node; a gateway is none. */
  readonly greeting?: (nodeId: string) => HeartbeatRequest;
  /** Checks a response before its peer counts as alive. Throws to refuse the peer. */
  readonly admit?: (heartbeat: Heartbeat) => void;
  readonly heartbeatMs?: number;
  readonly deadAfterMs?: number;
}

const SECRETS_DIFFER = 'a peer refuses this node: their secrets differ';

export type PeerCalls = CallsOf<{ peer: typeof peerProcedures }>;
export type PeerConnection = Connection<PeerCalls>;

/** `askedMs` is when the peer was asked, in the time of `performance.now()`. */
type HeartbeatListener = (nodeId: string, heartbeat: Heartbeat, askedMs: number) => void;

interface Peer<Calls extends PeerCalls = PeerCalls> {
  readonly id: string;
  readonly connection: Connection<Calls>;
  /** Resolves when the first attempt to reach it has ended, well or not. */
  readonly firstAttempt: Promise<void>;
  readonly endFirstAttempt: () => void;
  /** Ticks since it was last heard of. */
  silentTicks: number;
  beating: boolean;
  alive: boolean;
  /** Why it takes this node for no peer of its own. */
  refusal: MendlogError | undefined;
  /** What was last said of it, so that it is said once and not with every heartbeat. */
  lastComplaint: string;
}

/** Replication makes peer calls only. The API layer names a wider type, to forward requests. */
export class Peers<Calls extends PeerCalls = PeerCalls> {
  readonly self: string;
  readonly #options: PeersOptions;
  readonly #peers = new Map<string, Peer<Calls>>();
  readonly #timer: Timer;
  readonly #aliveListeners: ((nodeId: string) => void)[] = [];
  readonly #heartbeatListeners: HeartbeatListener[] = [];
  #announced = false;
  readonly #heartbeatMs: number;
  readonly #deadAfterMs: number;

  constructor(options: PeersOptions) {
    this.self = options.self;
    this.#options = options;
    this.#heartbeatMs = options.heartbeatMs ?? 250;
    this.#deadAfterMs = options.deadAfterMs ?? 1500;
    for (const [id, url] of options.nodes) {
      if (id !== options.self) this.#peers.set(id, this.#connect(id, url));
    }
    this.#timer = options.runtime.setInterval(() => this.#tick(), this.#heartbeatMs);
  }

  get nodeIds(): readonly string[] {
    return [...this.#options.nodes.keys()];
  }

  urlOf(nodeId: string): string {
    return this.#options.nodes.get(nodeId) ?? '';
  }

  /** This node is always alive to itself. */
  isAlive(nodeId: string): boolean {
    return nodeId === this.self || (this.#peers.get(nodeId)?.alive ?? false);
  }

  /** Of the primaries of a partition the first live one coordinates and leads it. */
  firstAlive(nodeIds: readonly string[]): string | undefined {
    return nodeIds.find((nodeId) => this.isAlive(nodeId));
  }

  /** The connection to a live peer. Throws UNREACHABLE for any other. */
  connectionTo(nodeId: string): Connection<Calls> {
    const peer = this.#peers.get(nodeId);
    if (peer?.alive) return peer.connection;
    throw new MendlogError('UNREACHABLE', `node ${nodeId} is not alive`, { details: { node: nodeId } });
  }

  /** Calls back each time a peer has become alive. */
  onAlive(listener: (nodeId: string) => void): void {
    this.#aliveListeners.push(listener);
  }

  /** Calls back with each answer to a heartbeat. */
  onHeartbeat(listener: HeartbeatListener): void {
    this.#heartbeatListeners.push(listener);
  }

  /** Resolves when each peer has answered a heartbeat, or could not be reached at the first attempt. */
  async firstContact(): Promise<void> {
    await Promise.all([...this.#peers.values()].map(({ firstAttempt }) => firstAttempt));
  }

  /** Resolves when so many nodes are alive, this one included, or when time is up. */
  async untilAlive(count: number, timeoutMs: number): Promise<void> {
    const isEnough = () => this.nodeIds.filter((nodeId) => this.isAlive(nodeId)).length >= count;
    if (isEnough()) return;
    await new Promise<void>((resolve) => {
      const timer = this.#options.runtime.setTimeout(resolve, timeoutMs);
      this.onAlive(() => {
        if (!isEnough()) return;
        this.#options.runtime.clearTimeout(timer);
        resolve();
      });
    });
  }

  /** This node listens: its heartbeats say so from now on. */
  announce(): void {
    this.#announced = true;
    this.beatAll();
  }

  /** Peers are told at once what the next heartbeat would tell them. */
  beatAll(): void {
    for (const peer of this.#peers.values()) if (peer.connection.isOpen) void this.#beat(peer);
  }

  /** A peer has said that it listens. */
  heardFrom(nodeId: string): void {
    this.#peers.get(nodeId)?.connection.connectNow();
  }

  /** What peers refuse this node for; `details.refused` says it in a word (peer-admission.ts). */
  get refusals(): readonly MendlogError[] {
    return [...this.#peers.values()].flatMap(({ refusal }) => refusal ?? []);
  }

  /** A peer says that another process has the id of this one: then nobody counts as alive here. */
  get #isTwin(): boolean {
    return this.refusals.some(({ details }) => details.refused === 'twin');
  }

  close(): void {
    this.#options.runtime.clearInterval(this.#timer);
    for (const peer of this.#peers.values()) peer.connection.close();
  }

  #connect(id: string, url: string): Peer<Calls> {
    let endFirstAttempt = () => {};
    const firstAttempt = new Promise<void>((resolve) => {
      endFirstAttempt = resolve;
    });
    const peer: Peer<Calls> = {
      id,
      firstAttempt,
      endFirstAttempt,
      connection: new Connection<Calls>(
        {
          url,
          token: this.#options.token,
          psk: this.#options.psk,
          otherKeys: this.#options.otherKeys ?? [],
          onOpen: () => void this.#beat(peer),
          onClose: () => {
            endFirstAttempt();
            peer.refusal = undefined;
            this.#setAlive(peer, false);
            const { refusal } = peer.connection;
            if (refusal !== undefined) this.#complain(peer, complaintOf(refusal));
          },
        },
        this.#options,
      ),
      silentTicks: 0,
      beating: false,
      alive: false,
      refusal: undefined,
      lastComplaint: '',
    };
    return peer;
  }

  /**
   * Silence is a number of ticks, not a time: where this process itself stood still, one tick follows, and then what
   * came meanwhile is read.
   */
  #tick(): void {
    for (const peer of this.#peers.values()) {
      if (!peer.connection.isOpen) continue;
      peer.silentTicks++;
      if (peer.alive && peer.silentTicks * this.#heartbeatMs > this.#deadAfterMs) {
        this.#setAlive(peer, false);
        peer.connection.reset();
      } else {
        void this.#beat(peer);
      }
    }
  }

  async #beat(peer: Peer): Promise<void> {
    if (peer.beating) return;
    peer.beating = true;
    try {
      const greeting = this.#options.greeting?.(peer.id);
      const input = {
        ...(this.#announced ? { from: this.self } : {}),
        ...(greeting === undefined ? {} : { store: greeting }),
      };
      const askedMs = this.#options.runtime.now();
      const heartbeat = await peer.connection.call.peer.heartbeat.query(input, {
        timeoutMs: this.#deadAfterMs,
      });
      peer.refusal = undefined;
      if (heartbeat.node === peer.id) {
        this.#options.admit?.(heartbeat);
        peer.silentTicks = 0;
        this.#setAlive(peer, peer.connection.isOpen && !this.#isTwin);
        for (const listener of this.#heartbeatListeners) listener(peer.id, heartbeat, askedMs);
      } else {
        const what =
          heartbeat.node === this.self ? 'a node with the id of this one' : `node ${heartbeat.node}`;
        this.#complain(peer, `the address of a peer leads to ${what}`);
      }
    } catch (error) {
      // A peer that refuses must be heard of; silence is what deadAfterMs is for.
      const refusal = toMendlogError(error);
      const { code, message } = refusal;
      if (code === 'UNAUTHORIZED') this.#complain(peer, SECRETS_DIFFER);
      else if (code === 'BAD_CONFIG') this.#refused(peer, refusal);
      else this.#options.log.debug('a heartbeat was not answered', { peer: peer.id, code, message });
    } finally {
      peer.beating = false;
      peer.endFirstAttempt();
    }
  }

  #refused(peer: Peer, refusal: MendlogError): void {
    peer.refusal = refusal;
    this.#complain(peer, refusal.message);
    for (const other of this.#isTwin ? this.#peers.values() : [peer]) this.#setAlive(other, false);
  }

  #complain(peer: Peer, complaint: string): void {
    if (peer.lastComplaint === complaint) return;
    peer.lastComplaint = complaint;
    this.#options.log.warn(complaint, { peer: peer.id });
  }

  #setAlive(peer: Peer, alive: boolean): void {
    if (alive) peer.lastComplaint = '';
    if (peer.alive === alive) return;
    peer.alive = alive;
    this.#options.log.info(alive ? 'peer is up' : 'peer is down', { peer: peer.id });
    if (alive) for (const listener of this.#aliveListeners) listener(peer.id);
  }
}

function complaintOf(refusal: MendlogError): string {
  return refusal.code === 'UNAUTHORIZED' ? SECRETS_DIFFER : refusal.message;
}
