/** One end of a simulated TCP connection. Messages arrive in order: late, or not at all, but never twice. */
import type { MessageSocket, SocketEvents } from '@mendlog/transport/socket';
import type { SimProcess } from './process.js';
import type { World } from './world.js';

/** One direction of a connection. */
export interface Route {
  delayMs(): number;
  isCut(): boolean;
  onMessage(bytes: Uint8Array): void;
}

const RETRANSMIT_MS = 200;
const RETRANSMITS_BACKOFF_MAX = 4;
const ABNORMAL_CLOSURE = 1006;

export class SimSocket implements MessageSocket {
  readonly bufferedBytes = 0;
  isOpen = true;
  peer: SimSocket | undefined;
  events: SocketEvents | undefined;
  readonly #world: World;
  readonly #process: SimProcess;
  readonly #route: Route;
  readonly #inFlight: { readonly arrivesUs: number; readonly deliver: (peer: SimSocket) => void }[] = [];
  readonly #forgetExit: () => void;
  #retransmits = 0;

  constructor(world: World, process: SimProcess, route: Route) {
    this.#world = world;
    this.#process = process;
    this.#route = route;
    this.#forgetExit = process.onExit(() => this.terminate());
  }

  send(bytes: Uint8Array): void {
    if (!this.isOpen) return;
    this.#route.onMessage(bytes);
    this.transmit((peer) => peer.events?.onMessage(bytes));
  }

  ping(): void {
    this.transmit((peer) => peer.transmit(() => this.events?.onPong()));
  }

  close(code: number, reason: string): void {
    this.transmit((peer) => peer.#closed(code, reason));
    this.#closed(code, reason);
  }

  /** What the kernel has not sent yet may still arrive, long after the sender has given up, or be lost. */
  terminate(): void {
    const { random } = this.#world;
    if (this.isOpen && this.#inFlight.length > 0 && random.chance(0.5)) {
      for (const packet of this.#inFlight.splice(random.below(this.#inFlight.length)))
        this.#inFlight.push({ ...packet, deliver: () => this.#world.count('message lost') });
    }
    this.close(ABNORMAL_CLOSURE, '');
  }

  /** Runs `deliver` in the peer's process, after everything that was transmitted before. */
  transmit(deliver: (peer: SimSocket) => void): void {
    if (!this.isOpen) return;
    const { scheduler } = this.#world;
    const arrivesUs = scheduler.nowUs + Math.ceil(this.#route.delayMs() * 1000);
    if (this.#inFlight.push({ arrivesUs, deliver }) === 1) scheduler.at(arrivesUs, this.#deliverFirst);
  }

  readonly #deliverFirst = (): void => {
    const { scheduler, random } = this.#world;
    const { peer } = this;
    if (peer?.isOpen === true && this.#route.isCut()) {
      const backoff = Math.min(++this.#retransmits, RETRANSMITS_BACKOFF_MAX);
      scheduler.after(RETRANSMIT_MS * backoff * (0.5 + random.unit()), this.#deliverFirst);
      return;
    }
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
