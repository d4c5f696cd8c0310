/** The numbered processes that run one consumer. One that ends without being stopped violates an invariant. */
import type { Client, ConsumeOptions } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { toMendlogError } from '@mendlog/core';
import type { World } from '../world/world.ts';

type Consume = (options: Pick<ConsumeOptions, 'signal' | 'onError' | 'onGap' | 'onLost'>) => Promise<void>;

export class ConsumerProcesses {
  readonly started = new Map<number, { client: Client; stop: AbortController; ended: Promise<void> }>();
  readonly #onEnd: (why: string) => void;

  constructor(world: World, invariant: string, partition?: string) {
    this.#onEnd = (why) => world.violated(invariant, `a consumer ends: ${why}`, partition);
  }

  /** `consume` gets the options that stop it, and that let it go on after any error, gap or loss. */
  start(number: number, client: Client, consume: Consume): void {
    const stop = new AbortController();
    const ended = consume({ signal: stop.signal, onError() {}, onGap() {}, onLost() {} }).catch((thrown) => {
      if (!stop.signal.aborted) this.#onEnd(toMendlogError(thrown).message);
    });
    this.started.set(number, { client, stop, ended });
  }

  /** Stops a process, if there is one, and returns its client unless it has crashed. */
  stop(number: number, isCrash: boolean): Client | undefined {
    const { client, stop } = this.started.get(number) ?? {};
    // A client that is disconnected first can neither commit nor release, like a process that has crashed.
    if (isCrash && client !== undefined) poolOf(client).close();
    stop?.abort();
    return isCrash ? undefined : client;
  }

  async stopAll(): Promise<void> {
    for (const { stop } of this.started.values()) stop.abort();
    await Promise.all(this.started.values().map(({ ended }) => ended));
  }
}
