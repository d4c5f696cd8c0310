import { setTimeout } from 'node:timers/promises';
import type { Client } from '@mendlog/client';

/** Appends and overwrites keys in `busy`, and appends to `trimmed` and trims it, until it is disposed of. */
export function steadyWrites(client: Client): AsyncDisposable & { readonly rounds: number } {
  const [busy, trimmed] = [client.partition('busy'), client.partition('trimmed')];
  let rounds = 0;
  let isStopped = false;
  const running = (async () => {
    for (; !isStopped; rounds++) {
      await Promise.all([busy.append(rounds), busy.put(`k${rounds % 3}`, rounds), trimmed.append(rounds)]);
      if (rounds % 10 === 9) await trimmed.trim(rounds - 5);
      await setTimeout(10);
    }
  })();
  return {
    get rounds() {
      return rounds;
    },
    async [Symbol.asyncDispose]() {
      isStopped = true;
      await running;
    },
  };
}
