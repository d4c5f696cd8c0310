/** One tRPC WebSocket: its calls in flight and unsent responses, which tRPC itself does not track. */
import type { IncomingMessage } from 'node:http';
import { drainingError } from '@mendlog/core';
import { DRAINED_CLOSE_CODE } from '@mendlog/transport/protocol';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { WebSocket } from 'ws';
import type { CallContext } from '../calls/call-pipeline.ts';
import type { CallGate } from '../overload/admission-control.ts';
import type { CallOutput } from './call-context.ts';
import type { Viewer } from './spread-viewers.ts';

/** Grace period for the closing handshake, after which the socket is terminated. */
const CLOSE_TIMEOUT_MS = 1000;

export class JsonSocket implements Viewer {
  readonly request: IncomingMessage;
  readonly #socket: WebSocket;
  readonly #output: CallOutput;
  #calls = 0;
  #hasTailed = false;
  #isDraining = false;

  constructor(socket: WebSocket, request: IncomingMessage, output: CallOutput) {
    this.request = request;
    this.#socket = socket;
    this.#output = output;
  }

  get isIdleViewer(): boolean {
    return this.#hasTailed && this.#calls === 0 && this.#socket.readyState === this.#socket.OPEN;
  }

  /** Sends tRPC's notification. The client then chooses the moment, and resumes its subscriptions. */
  askToReconnect(): void {
    this.#socket.send('{"id":null,"method":"reconnect"}');
  }

  /** Returns the context for this connection's calls. */
  contextFor(context: CallContext): CallContext {
    return { ...context, ...this.#output, gate: this.#through(context.gate) };
  }

  #through(gate: CallGate): CallGate {
    return {
      queries: gate.queries,
      expectServed: gate.expectServed,
      enter: (call, bytes) => {
        if (this.#isDraining) throw drainingError();
        gate.enter(call, bytes);
        this.#calls++;
        this.#hasTailed ||= call.type === 'subscription';
      },
      chargeInput: (inputBytes) => gate.chargeInput(inputBytes),
      leave: (bytes, inputBytes) => {
        gate.leave(bytes, inputBytes);
        this.#calls--;
        this.#closeIfDrained();
      },
    };
  }

  /**
   * Rejects new calls, and closes the socket once those in flight have finished, or at the timeout. The close code
   * DRAINED_CLOSE_CODE tells the client that no unanswered call was executed.
   */
  async drain(timeoutMs: number): Promise<void> {
    this.#isDraining = true;
    const timer = systemRuntime.setTimeout(() => this.#socket.terminate(), timeoutMs);
    this.#closeIfDrained();
    await new Promise((resolve) => this.#socket.once('close', resolve));
    systemRuntime.clearTimeout(timer);
  }

  #closeIfDrained(): void {
    if (!this.#isDraining || this.#calls > 0) return;
    // Defer the close: tRPC sends the last response a few microtasks after its call has left admission control.
    systemRuntime.setImmediate(() => this.#socket.close(DRAINED_CLOSE_CODE, 'the server is shutting down'));
    systemRuntime.setTimeout(() => this.#socket.terminate(), CLOSE_TIMEOUT_MS).unref();
  }
}
