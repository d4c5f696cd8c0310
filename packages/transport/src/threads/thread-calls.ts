/** Calls between two threads, in both directions. A MendlogError keeps its code, which a structured clone drops. */
import type { Transferable } from 'node:worker_threads';
import { MendlogError, messageOf, toMendlogError } from '@mendlog/core';
import { type BirpcReturn, createBirpc } from 'birpc';

export type Methods = Readonly<Record<string, (input: never) => unknown>>;

type Port = {
  postMessage(message: unknown, transfer: Transferable[]): void;
  on(event: 'message', listener: (message: unknown) => void): void;
};

export class ThreadCalls<Remote extends Methods> {
  readonly #rpc: BirpcReturn<
    Record<string, (input: unknown, transfer: Transferable[]) => never>,
    Methods,
    false
  >;
  #failure: MendlogError | undefined;

  constructor(port: Port, local: Methods) {
    // In birpc's messages, `a` has the arguments of a call, and `e` the error of a response.
    this.#rpc = createBirpc(local, {
      proxify: false,
      bind: 'functions',
      timeout: -1,
      on: (listener) => void port.on('message', listener),
      post({ a: [input, transfer] = [], e, ...message }) {
        try {
          port.postMessage({ ...message, a: [input], e: e && toMendlogError(e).toShape() }, transfer);
        } catch (cause) {
          throw new MendlogError('BAD_REQUEST', `only plain data can cross threads: ${messageOf(cause)}`, {
            cause,
          });
        }
      },
      deserialize: (message) => ({ ...message, e: message.e && MendlogError.fromShape(message.e) }),
      // A result that cannot be cloned fails its call, instead of ending the thread that serves the method.
      onGeneralError: (_error, served) => served !== undefined,
    });
  }

  /** Calls a method on the other thread. Rejects with BAD_REQUEST if the input or the result cannot be cloned. */
  call<Method extends keyof Remote & string>(
    method: Method,
    input: Parameters<Remote[Method]>[0],
    transfer: Transferable[] = [],
  ): Promise<Awaited<ReturnType<Remote[Method]>>> {
    return this.#failure ? Promise.reject(this.#failure) : this.#rpc.$call<string>(method, input, transfer);
  }

  /** Rejects the calls in flight and all later ones. */
  fail(error: MendlogError): void {
    this.#failure ??= error;
    this.#rpc.$rejectPendingCalls(({ reject }) => reject(this.#failure));
  }
}
