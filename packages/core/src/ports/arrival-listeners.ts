/** A bounded set of listeners, notified of each commit that adds records to a store. */

import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import type { Arrived } from './store.ts';

export class ArrivalListeners {
  // Wrapped in objects so that one function can be registered twice.
  readonly #listeners = new Set<{ readonly listener: (arrived: Arrived) => void }>();

  /** Returns a function that removes the listener. Throws OVERLOADED at the limit. */
  add(listener: (arrived: Arrived) => void): () => void {
    if (this.#listeners.size >= LIMITS.arrivalListenersMax)
      throw new MendlogError('OVERLOADED', 'this store has too many listeners', {
        details: { max: LIMITS.arrivalListenersMax },
      });
    const entry = { listener };
    this.#listeners.add(entry);
    return () => {
      this.#listeners.delete(entry);
    };
  }

  get isEmpty(): boolean {
    return this.#listeners.size === 0;
  }

  tell(arrived: Arrived): void {
    for (const { listener } of this.#listeners) listener(arrived);
  }
}
