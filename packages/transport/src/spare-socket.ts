/**
 * A second socket to a connection's address, which may replace the first (redial-rule.ts).
 *
 *   dial --> open --> pause --> ping --> pong: ready
 *
 * The pause gives a node that was frozen time to respond on the first socket, and a node without a quorum time to
 * report that on the spare.
 */
import type { MendlogError } from '@mendlog/core';
import { ServerClock } from './deadlines.ts';
import { decodeResponse } from './messages.ts';
import { CONDITION_ID, hasLanes } from './protocol.ts';
import type { SocketState } from './redial-rule.ts';
import type { Runtime, Timer } from './runtime.ts';
import type { DialEvents, Handshake, MessageSocket, NetworkPorts, SocketTarget } from './socket.ts';

export interface OpenSocket {
  readonly socket: MessageSocket;
  readonly handshake: Handshake;
  readonly clock: ServerClock;
}

interface SpareEvents {
  /** Called when the spare socket has answered its ping. The listener must call `handOver()` or `terminate()`. */
  onReady(open: OpenSocket, state: SocketState): void;
  onRefused(refusal: MendlogError): void;
}

const PAUSE_MS = 250;
const PONG_TIMEOUT_MS = 2000;
/** The most messages buffered until the handover. A server sends only a few notices before the first call. */
const MESSAGES_MAX = 64;

export class SpareSocket {
  readonly #runtime: Runtime;
  readonly #attempt: Pick<MessageSocket, 'terminate'>;
  readonly #messages: Uint8Array[] = [];
  #open: OpenSocket | undefined;
  #aside: string | undefined;
  #timer: Timer | undefined;
  #owner: DialEvents | undefined;
  #isOnTrial = true;

  constructor(ports: NetworkPorts, target: SocketTarget, { onReady, onRefused }: SpareEvents) {
    this.#runtime = ports.runtime;
    this.#attempt = ports.dial(target, {
      onRefused,
      onUnreachable: (error) => this.#owner?.onUnreachable(error),
      onProgress: () => this.#owner?.onProgress(),
      onOpen: (socket, handshake) => {
        this.#open = { socket, handshake, clock: new ServerClock(this.#runtime) };
        this.#timer = this.#runtime.setTimeout(() => {
          this.#timer = this.#runtime.setTimeout(() => this.terminate(), PONG_TIMEOUT_MS);
          socket.ping();
        }, PAUSE_MS);
      },
      onMessage: (bytes) => (this.#isOnTrial ? this.#hold(bytes) : this.#owner?.onMessage(bytes)),
      onPong: () => {
        if (!this.#isOnTrial || this.#open === undefined) this.#owner?.onPong();
        else onReady(this.#open, { isSilent: false, node: this.#open.handshake.node, aside: this.#aside });
      },
      onClose: (code, reason) => {
        this.#endTrial();
        this.#owner?.onClose(code, reason);
      },
    });
  }

  /** Whether the socket has neither closed nor been handed over. */
  get isOnTrial(): boolean {
    return this.#isOnTrial;
  }

  /** Passes on the messages that have arrived, and all further events. */
  handOver(owner: DialEvents): void {
    this.#endTrial();
    this.#owner = owner;
    for (const bytes of this.#messages.splice(0)) owner.onMessage(bytes);
  }

  terminate(): void {
    this.#endTrial();
    this.#attempt.terminate();
  }

  #endTrial(): void {
    this.#isOnTrial = false;
    this.#runtime.clearTimeout(this.#timer);
  }

  #hold(bytes: Uint8Array): void {
    if (this.#messages.push(bytes) > MESSAGES_MAX) this.terminate();
    // Connections with lanes are to a specific peer, so whether that node has a quorum does not affect redialling.
    if (hasLanes(this.#open?.handshake.protocol ?? '')) return;
    try {
      const response = decodeResponse(bytes);
      if (response.id === CONDITION_ID && response.type === 'item')
        this.#aside = Object(response.data).aside ?? undefined;
    } catch {
      this.terminate();
    }
  }
}
