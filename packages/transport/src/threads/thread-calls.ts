/** Calls between two threads, in both directions. A MendlogError keeps its code, which a structured clone drops. */
import type { MessagePort, TransferListItem } from 'node:worker_threads';
import { type ErrorShape, MendlogError, messageOf, toMendlogError } from '@mendlog/core';

export type Methods = Readonly<Record<string, (input: never) => unknown>>;

type Message =
  | { readonly id: number; readonly method: string; readonly input: unknown }
  | { readonly id: number; readonly output: unknown }
  | { readonly id: number; readonly error: ErrorShape };

export class ThreadCalls<Remote extends Methods> {
  readonly #port: Pick<MessagePort, 'postMessage'>;
  readonly #pending = new Map<number, { resolve(output: unknown): void; reject(error: Error): void }>();
  #lastId = 0;
  #failure: MendlogError | undefined;

  constructor(
    port: Pick<MessagePort, 'postMessage'> & {
      on(event: 'message', listener: (message: Message) => void): void;
    },
    local: Methods,
  ) {
    this.#port = port;
    port.on('message', (message) => {
      if ('method' in message) return void this.#serve(local, message);
      const call = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if ('error' in message) call?.reject(MendlogError.fromShape(message.error));
      else call?.resolve(message.output);
    });
  }

  /** Calls a method on the other thread. Rejects with BAD_REQUEST if the input cannot be cloned. */
  call<Method extends keyof Remote & string>(
    method: Method,
    input: Parameters<Remote[Method]>[0],
    transfer: TransferListItem[] = [],
  ): Promise<Awaited<ReturnType<Remote[Method]>>> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) throw this.#failure;
      const id = ++this.#lastId;
      try {
        this.#port.postMessage({ id, method, input }, transfer);
      } catch (cause) {
        throw new MendlogError('BAD_REQUEST', `only plain data can cross threads: ${messageOf(cause)}`, {
          cause,
        });
      }
      this.#pending.set(id, { resolve, reject });
    });
  }

  /** Rejects the calls in flight and all later ones. */
  fail(error: MendlogError): void {
    this.#failure ??= error;
    for (const { reject } of this.#pending.values()) reject(this.#failure);
    this.#pending.clear();
  }

  async #serve(local: Methods, { id, method, input }: Extract<Message, { method: string }>): Promise<void> {
    try {
      this.#port.postMessage({ id, output: await local[method]?.(input as never) });
    } catch (thrown) {
      this.#port.postMessage({ id, error: toMendlogError(thrown).toShape() });
    }
  }
}
