/** Pings event streams together, once a second, because waking the process for each costs more than its ping. */
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

const TURN_MS = 1000;

export class StreamPings {
  readonly #runtime: Runtime;
  readonly #streams = new Set<{ readonly ping: () => void; readonly turns: number; turnsLeft: number }>();
  #task: Task | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Calls `ping` at about this interval, until the result is disposed of. */
  every(intervalMs: number, ping: () => void): Disposable {
    const turns = Math.floor(intervalMs / TURN_MS);
    const stream = { ping, turns, turnsLeft: turns };
    if (this.#streams.add(stream).size === 1)
      this.#task = tasksOf(this.#runtime).every('event-stream-pings', TURN_MS, () => this.#turn());
    return {
      [Symbol.dispose]: () => {
        this.#streams.delete(stream);
        if (this.#streams.size === 0) this.#task?.stop();
      },
    };
  }

  #turn(): void {
    for (const stream of this.#streams) {
      if (--stream.turnsLeft > 0) continue;
      stream.turnsLeft = stream.turns;
      stream.ping();
    }
  }
}
