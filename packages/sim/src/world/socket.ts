/** One end of a simulated TCP connection. Messages arrive in order: late, or not at all, but never twice. */
import type { MessageSocket, SocketEvents } from '@mendlog/transport/socket';
import type { SimProcess } from './process.ts';
import type { Random } from './random.ts';
import type { Wire } from './wire.ts';
import type { World } from './world.ts';

/** One direction of a connection. */
export interface Route {
  readonly wire: Wire;
  readonly random: Random;
  delayMs(): number;
  isCut(): boolean;
  onMessage(bytes: Uint8Array): void;
}

type Deliver = (peer: SimSocket) => void;

/**
 * The event that is counted when a message waits over LONG_WAIT_MS in a socket's send buffer, where nothing can
 * overtake it.
 */
export const LONG_WAIT = 'message queued for seconds';
const LONG_WAIT_MS = 3000;
/** The IP, TCP and WebSocket headers of a message. */
const HEADER_BYTES = 60;
/** The size of the kernel's send buffer. The process sees only the backlog beyond it. */
const SEND_BUFFER_BYTES = 256 * 1024;
/**
 * The first retransmission delay. As in Linux, it doubles each time, so data can arrive long after a fault has ended.
 */
const RETRANSMIT_MS = 200;
const RETRANSMIT_MS_MAX = 120_000;
const ABNORMAL_CLOSURE = 1006;

export class SimSocket implements MessageSocket {
  isOpen = true;
  peer: SimSocket | undefined;
  /** The number of faults that drop the packets of this socket alone. */
  stalls = 0;
  events: SocketEvents | undefined;
  readonly #world: World;
  readonly #process: SimProcess;
  readonly #route: Route;
  readonly #inFlight: { readonly arrivesUs: number; readonly deliver: Deliver }[] = [];
  /** The messages queued for a rate-limited link. The first is being transferred. */
  readonly #unsent: { readonly bytes: number; readonly queuedMs: number; readonly deliver: Deliver }[] = [];
  #unsentBytes = 0;
  #abandonTransfer: (() => void) | undefined;
  readonly #forgetExit: () => void;
  #retransmits = 0;

  constructor(world: World, process: SimProcess, route: Route) {
    this.#world = world;
    this.#process = process;
    this.#route = route;
    this.#forgetExit = process.onExit(() => this.terminate());
  }

  get bufferedBytes(): number {
    return Math.max(0, this.#unsentBytes - SEND_BUFFER_BYTES);
  }

  /** Whether the socket is stalled or retransmitting, so that nothing sent now would arrive promptly. */
  get isHeldUp(): boolean {
    return this.stalls > 0 || this.#retransmits > 0;
  }

  send(bytes: Uint8Array): void {
    if (!this.isOpen) return;
    this.#route.onMessage(bytes);
    this.transmit((peer) => peer.events?.onMessage(bytes), bytes.length);
  }

  ping(): void {
    this.transmit((peer) => peer.transmit(() => this.events?.onPong()));
  }

  close(code: number, reason: string): void {
    this.transmit((peer) => {
      peer.#dropUnsent();
      peer.#closed(code, reason);
    });
    this.#closed(code, reason);
  }

  /** Closes the socket abruptly. Messages in flight may be lost, or still arrive long after the sender has given up. */
  terminate(): void {
    const { random } = this.#route;
    if (this.isOpen) this.#dropUnsent();
    if (this.isOpen && this.#inFlight.length > 0 && random.chance(0.5)) {
      for (const packet of this.#inFlight.splice(random.below(this.#inFlight.length)))
        this.#inFlight.push({ ...packet, deliver: () => this.#world.count('message lost') });
    }
    this.close(ABNORMAL_CLOSURE, '');
  }

  /** Runs `deliver` in the peer's process, after everything that was transmitted before. */
  transmit(deliver: Deliver, bytes = 0): void {
    if (!this.isOpen) return;
    if (this.#route.wire.isLimited || this.#unsent.length > 0) {
      this.#unsentBytes += bytes;
      if (this.#unsent.push({ bytes, queuedMs: this.#world.scheduler.nowMs, deliver }) === 1)
        this.#transferFirst();
    } else this.#propagate(deliver);
  }

  #transferFirst(): void {
    const [first] = this.#unsent;
    this.#abandonTransfer =
      first &&
      this.#route.wire.transfer(first.bytes + HEADER_BYTES, () => {
        this.#unsent.shift();
        this.#unsentBytes -= first.bytes;
        if (this.#world.scheduler.nowMs - first.queuedMs > LONG_WAIT_MS) this.#world.count(LONG_WAIT);
        this.#propagate(first.deliver);
        this.#transferFirst();
      });
  }

  #dropUnsent(): void {
    this.#abandonTransfer?.();
    this.#unsent.length = 0;
    this.#unsentBytes = 0;
  }

  #propagate(deliver: Deliver): void {
    const { scheduler } = this.#world;
    const arrivesUs = scheduler.nowUs + Math.ceil(this.#route.delayMs() * 1000);
    if (this.#inFlight.push({ arrivesUs, deliver }) === 1) scheduler.at(arrivesUs, this.#deliverFirst);
  }

  readonly #deliverFirst = (): void => {
    const { scheduler } = this.#world;
    const { peer } = this;
    if (peer?.isOpen === true && (this.stalls > 0 || this.#route.isCut())) {
      const pauseMs = Math.min(RETRANSMIT_MS * 2 ** this.#retransmits++, RETRANSMIT_MS_MAX);
      scheduler.after(pauseMs * (0.5 + this.#route.random.unit()), this.#deliverFirst);
      return;
    }
    if (this.#retransmits > 0 && !this.isOpen && peer?.isOpen) this.#world.count('delivered after close');
    this.#retransmits = 0;
    const first = this.#inFlight.shift();
    const [next] = this.#inFlight;
    if (next !== undefined) scheduler.at(next.arrivesUs, this.#deliverFirst);
    if (peer !== undefined) peer.#process.run(() => peer.isOpen && first?.deliver(peer));
  };

  #closed(code: number, reason: string): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#forgetExit();
    this.#process.setImmediate(() => this.events?.onClose(code, reason));
  }
}
