/** The calls in flight and the unsent responses of one tRPC WebSocket, which tRPC itself does not track. */
import type { Duplex } from 'node:stream';
import { drainingError } from '@mendlog/core';
import { DRAINED_CLOSE_CODE } from '@mendlog/transport/protocol';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { WebSocket } from 'ws';
import type { CallGate } from '../access/admission-control.js';
import type { ResponseAccount } from '../access/response-budget.js';
import type { CallContext } from '../calls/call-pipeline.js';

/** Grace period for the closing handshake, after which the socket is terminated. */
const CLOSE_TIMEOUT_MS = 1000;
/** With this much unsent, no more requests are read. That also bounds the errors, which are not charged. */
const PAUSE_BYTES = 1024 * 1024;

export class JsonSocketCalls {
  readonly #socket: WebSocket;
  readonly #stream: Duplex;
  readonly #account: ResponseAccount;
  /** Bytes held in this event-loop iteration. */
  #newBytes = 0;
  #calls = 0;
  #isDraining = false;

  /** `stream` is the connection under the WebSocket. */
  constructor(socket: WebSocket, stream: Duplex, account: ResponseAccount) {
    this.#socket = socket;
    this.#stream = stream;
    this.#account = account;
    socket.on('message', () => {
      if (stream.writableLength > PAUSE_BYTES) socket.pause();
    });
    stream.on('drain', () => {
      if (socket.isPaused) socket.resume();
    });
  }

  /** Returns the context for this connection's calls. */
  contextFor(context: CallContext): CallContext {
    const responses = { expectRoom: this.#account.expectRoom, hold: (bytes: number) => this.#hold(bytes) };
    return { ...context, responses, gate: this.#through(context.gate) };
  }

  #hold(bytes: number): void {
    this.#account.hold(bytes);
    if (this.#newBytes === 0) systemRuntime.setImmediate(() => this.#releaseWhenSent());
    this.#newBytes += bytes;
  }

  #releaseWhenSent(): void {
    const bytes = this.#newBytes;
    this.#newBytes = 0;
    if (this.#stream.writableLength === 0) this.#account.release(bytes);
    // An empty write completes after all earlier ones.
    else if (this.#stream.writable) this.#stream.write('', () => this.#account.release(bytes));
  }

  #through(gate: CallGate): CallGate {
    return {
      queries: gate.queries,
      enter: (path, bytes) => {
        if (this.#isDraining) throw drainingError();
        gate.enter(path, bytes);
        this.#calls++;
      },
      holdInput: (inputBytes) => gate.holdInput(inputBytes),
      leave: (bytes, inputBytes) => {
        gate.leave(bytes, inputBytes);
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
