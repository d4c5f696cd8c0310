/** The calls in flight on one tRPC WebSocket, which tRPC itself does not track. */
import { drainingError } from '@mendlog/core';
import { DRAINED_CLOSE_CODE } from '@mendlog/transport/protocol';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { WebSocket } from 'ws';
import type { CallGate } from '../access/admission-control.js';

/** Grace period for the closing handshake, after which the socket is terminated. */
const CLOSE_TIMEOUT_MS = 1000;

export class JsonSocketCalls {
  readonly #socket: WebSocket;
  #calls = 0;
  #isDraining = false;

  constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  /** Returns the gate for this connection's calls. */
  through(gate: CallGate): CallGate {
    return {
      enter: (path, bytes) => {
        if (this.#isDraining) throw drainingError();
        gate.enter(path, bytes);
        this.#calls++;
      },
      leave: (bytes) => {
        gate.leave(bytes);
        this.#calls--;
        this.#closeIfDrained();
      },
    };
  }

  /** Rejects new calls. Closing with DRAINED_CLOSE_CODE tells the client that no unanswered call was executed. */
  async drain(timeoutMs: number): Promise<void> {
    this.#isDraining = true;
    const timer = systemRuntime.setTimeout(() => this.#socket.terminate(), timeoutMs);
    this.#closeIfDrained();
    await new Promise((resolve) => this.#socket.once('close', resolve));
    systemRuntime.clearTimeout(timer);
  }

  #closeIfDrained(): void {
    if (!this.#isDraining || this.#calls > 0) return;
    // tRPC sends the last response a few microtasks after its call has left.
    systemRuntime.setImmediate(() => this.#socket.close(DRAINED_CLOSE_CODE, 'the server is shutting down'));
    systemRuntime.setTimeout(() => this.#socket.terminate(), CLOSE_TIMEOUT_MS).unref();
  }
}
