/** Pings event streams and sockets in turns, because waking the process for each costs more than its ping. */
import type { Runtime } from '@mendlog/transport/runtime';
import { SharedTask, tasksOf } from '@mendlog/transport/tasks';

export const PING_TURN_MS = 1000;

export class StreamPings {
  readonly #turnMs: number;
  readonly #turns: SharedTask<() => void>;

  constructor(runtime: Runtime, turnMs: number = PING_TURN_MS) {
    this.#turnMs = turnMs;
    this.#turns = new SharedTask((streams) => {
      const turn = (): void => {
        for (const takeTurn of streams) takeTurn();
      };
      return tasksOf(runtime).every('viewer-pings', turnMs, turn).withoutBackoff().unref();
    });
  }

  /** Calls `ping` until the result is disposed of. After each call, `intervalMs` says when the next is due. */
  every(intervalMs: () => number, ping: () => void): Disposable {
    const turns = (): number => Math.floor(intervalMs() / this.#turnMs);
    // Those that connect together get different turns.
    let turnsLeft = turns() - (this.#turns.members.size % turns());
    return this.#turns.join(() => {
      if (--turnsLeft > 0) return;
      turnsLeft = turns();
      ping();
    });
  }
}
