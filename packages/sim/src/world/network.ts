/** The simulated network of all processes: who listens where, which links are cut, and how long messages take. */
import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import { MendlogError } from '@mendlog/core';
import { decodeFrame } from '@mendlog/transport/link-frames';
import { decodeRequest, decodeResponse } from '@mendlog/transport/messages';
import type { Dial, DialEvents, NetworkPorts, SocketTarget } from '@mendlog/transport/socket';
import type { SimProcess } from './process.ts';
import type { Random } from './random.ts';
import { SimSocket } from './socket.ts';
import { type LinkShape, Wire } from './wire.ts';
import type { World } from './world.ts';

export interface Listener {
  readonly process: SimProcess;
  /** Takes the server's end of a connection, and responds with the handshake or a refusal. */
  accept(
    socket: SimSocket,
    target: Pick<SocketTarget, 'token' | 'protocols'>,
    respond: (handshake: Parameters<DialEvents['onOpen']>[1] | MendlogError) => void,
  ): void;
}

export interface Latency {
  readonly delayMsMax: number;
  /** The share of messages that take up to `lateMsMax` longer, and hold up those behind them. */
  readonly lateRate: number;
  readonly lateMsMax: number;
}

/**
 * A path between two hosts that a fault can affect. `a>b` means all packets from a to b. `a=>b` means the packets, in
 * both directions, of the connections that a has opened to b.
 */
export type Link = `${string}>${string}`;

export interface SentMessage {
  readonly connection: Link;
  readonly role: 'client' | 'server';
  readonly bytes: Uint8Array;
}

const NORMAL: Latency = { delayMsMax: 3, lateRate: 0, lateMsMax: 0 };
const DELAY_MS_MIN = 0.05;
const HANDSHAKE_TIMEOUT_MS = 2000;
const TRACED_CHARACTERS_MAX = 1200;

export class Network {
  /** The listening server of each host. */
  readonly listeners = new Map<string, Listener>();
  /** If set, called with each message that is sent. */
  tap: ((message: SentMessage) => void) | undefined;
  readonly #world: World;
  readonly #hostOfUrl: (url: string) => string;
  /** The links that are cut. A link appears once for each fault that cuts it. */
  readonly #cuts: Link[] = [];
  readonly #refusals: Link[] = [];
  readonly #redirects: { readonly connections: readonly Link[]; readonly host: string }[] = [];
  readonly #wires = new Map<Link, Wire>();
  readonly #degradations: Partial<Latency>[] = [];
  #latency = NORMAL;
  #sockets: { readonly socket: SimSocket; readonly connection: Link }[] = [];

  constructor(world: World, hostOfUrl: (url: string) => string) {
    this.#world = world;
    this.#hostOfUrl = hostOfUrl;
  }

  get isHealthy(): boolean {
    const faults =
      this.#cuts.length + this.#refusals.length + this.#degradations.length + this.#redirects.length;
    if (this.#sockets.some(({ socket }) => socket.isHeldUp && socket.peer?.isOpen)) return false;
    return faults === 0 && ![...this.#wires.values()].some(({ isShaped }) => isShaped);
  }

  portsOf(process: SimProcess): NetworkPorts {
    return { runtime: process, dial: (target, events) => this.#dial(process, target, events) };
  }

  /** Drops all packets on these links. Returns a function that restores them. */
  cut(links: readonly Link[]): () => void {
    this.#world.trace.note('fault', `cut ${links.join(' ')}`);
    this.#cuts.push(...links);
    return () => {
      for (const link of links) this.#cuts.splice(this.#cuts.indexOf(link), 1);
    };
  }

  /** Resets these connections (`a=>b`) and refuses new ones, as a closed port does. Returns a function that ends it. */
  refuse(connections: readonly Link[]): () => void {
    this.#world.trace.note('fault', `refuse ${connections.join(' ')}`);
    this.#refusals.push(...connections);
    this.reset(connections);
    return () => {
      for (const connection of connections) this.#refusals.splice(this.#refusals.indexOf(connection), 1);
    };
  }

  /** Resets these connections (`a=>b`). */
  reset(connections: readonly Link[]): void {
    for (const socket of this.#socketsOf(connections)) socket.terminate();
  }

  /**
   * Drops the packets of these connections' existing sockets, while new sockets work. Returns a function that ends it.
   */
  stall(connections: readonly Link[]): () => void {
    this.#world.trace.note('fault', `stall ${connections.join(' ')}`);
    const sockets = this.#socketsOf(connections);
    for (const socket of sockets) socket.stalls++;
    return () => {
      for (const socket of sockets) socket.stalls--;
    };
  }

  /** Redirects these connections' new sockets to `host`, as a stale DNS name does. Returns a function that ends it. */
  redirect(connections: readonly Link[], host: string): () => void {
    this.#world.trace.note('fault', `redirect ${connections.join(' ')} to ${host}`);
    const redirect = { connections, host };
    this.#redirects.push(redirect);
    return () => void this.#redirects.splice(this.#redirects.indexOf(redirect), 1);
  }

  #socketsOf(connections: readonly Link[]): SimSocket[] {
    return this.#sockets.flatMap(({ socket, connection }) =>
      connections.includes(connection) ? socket : [],
    );
  }

  /** Gives each of these links (`a>b`) a rate or a delay. Returns a function that undoes it. */
  shape(links: readonly Link[], shape: LinkShape): () => void {
    this.#world.trace.note('fault', `shape ${links.join(' ')} ${JSON.stringify(shape)}`);
    const undos = links.map((link) => this.#wireOf(link).shape(shape));
    return () => {
      for (const undo of undos) undo();
    };
  }

  /** Overrides the latency of the whole network. Returns a function that undoes it. */
  degrade(latency: Partial<Latency>): () => void {
    this.#degradations.push(latency);
    this.#latency = { ...this.#latency, ...latency };
    return () => {
      this.#degradations.splice(this.#degradations.indexOf(latency), 1);
      this.#latency = Object.assign({}, NORMAL, ...this.#degradations);
    };
  }

  /** Resets a random connection, as a proxy or a NAT does. */
  resetConnection(random: Random): void {
    this.#sockets = this.#sockets.filter(({ socket }) => socket.isOpen);
    if (this.#sockets.length > 0) random.of(this.#sockets).socket.terminate();
  }

  #dial(process: SimProcess, ...[{ url, token, protocols }, events]: Parameters<Dial>): ReturnType<Dial> {
    const meant = this.#hostOfUrl(url);
    const host =
      this.#redirects.findLast(({ connections }) => connections.includes(`${process.host}=>${meant}`))
        ?.host ?? meant;
    const near = this.#socketOf(process, host, 'client');
    near.events = events;
    const fail = (why: string): void => {
      if (near.isOpen)
        events.onUnreachable(new MendlogError('UNREACHABLE', `${url} cannot be reached (${why})`));
      near.terminate();
    };
    const listener = this.listeners.get(host);
    if (listener === undefined || this.#refusals.includes(`${process.host}=>${host}`)) {
      const isSilent = this.#isCut(`${process.host}>${host}`, `${process.host}=>${host}`);
      const delayMs = this.#delayMs(this.#world.randomOf(`${process.host}>${host}`));
      process.setTimeout(() => fail('no listener'), isSilent ? HANDSHAKE_TIMEOUT_MS : delayMs);
      return near;
    }
    const far = this.#socketOf(listener.process, process.host, 'server');
    [near.peer, far.peer] = [far, near];
    const timeout = process.setTimeout(() => fail('timeout'), HANDSHAKE_TIMEOUT_MS);
    near.transmit(() => {
      if (this.listeners.get(host) !== listener) return far.terminate();
      listener.accept(far, { token, protocols }, (handshake) =>
        far.transmit(() => {
          process.clearTimeout(timeout);
          if (!(handshake instanceof MendlogError)) return events.onOpen(near, handshake);
          events.onRefused(handshake);
          near.terminate();
        }),
      );
    });
    return near;
  }

  #socketOf(process: SimProcess, to: string, role: 'client' | 'server'): SimSocket {
    const { trace } = this.#world;
    const link: Link = `${process.host}>${to}`;
    const connection: Link = role === 'client' ? `${process.host}=>${to}` : `${to}=>${process.host}`;
    const wire = this.#wireOf(link);
    const random = this.#world.randomOf(link);
    const socket = new SimSocket(this.#world, process, {
      wire,
      random,
      delayMs: () => this.#delayMs(random) + wire.delayMs,
      isCut: () => this.#isCut(link, connection),
      onMessage: (bytes) => {
        this.tap?.({ connection, role, bytes });
        if (trace.isOn) trace.note(process.host, `to ${to}: ${describeMessage(bytes, role)}`);
      },
    });
    this.#sockets.push({ socket, connection });
    return socket;
  }

  #wireOf(link: Link): Wire {
    return this.#wires.getOrInsertComputed(link, () => new Wire(this.#world.scheduler));
  }

  #isCut(link: Link, connection: Link): boolean {
    return this.#cuts.includes(link) || this.#cuts.includes(connection);
  }

  #delayMs(random: Random): number {
    const { delayMsMax, lateRate, lateMsMax } = this.#latency;
    const lateMs = lateRate > 0 && random.chance(lateRate) ? random.unit() * lateMsMax : 0;
    return DELAY_MS_MIN + random.unit() * delayMsMax + lateMs;
  }
}

/** Describes a message for the trace. The text ends with a hash, so that equal traces prove equal messages. */
function describeMessage(bytes: Uint8Array, sender: 'client' | 'server'): string {
  const frame = decodeFrame(bytes);
  const decode = sender === 'client' ? decodeRequest : decodeResponse;
  const message = frame.kind === 'message' ? decode(frame.bytes) : frame;
  const text = inspect(message, { depth: 4, compact: true, breakLength: Number.POSITIVE_INFINITY });
  const readable = text.replaceAll(/<Buffer ([0-9a-f ]*)[^>]*>/g, (_, hex: string) =>
    Buffer.from(hex.replaceAll(' ', ''), 'hex')
      .toString('latin1')
      .replaceAll(/[^ -~]+/g, '.'),
  );
  return `${readable.slice(0, TRACED_CHARACTERS_MAX)} #${createHash('sha256').update(bytes).digest('hex').slice(0, 8)}`;
}
