/** Counts and bounds the tails that one process relays from other nodes. */

import { LIMITS } from '@mendlog/core';
import { isLimitReached, type LimitUsage, limitError } from '@mendlog/core/extensions';

export class RelayedTails {
  readonly #node: string | undefined;
  #open = 0;

  /** `node` is this node's ID, and is absent on a gateway. */
  constructor(node?: string) {
    this.#node = node;
  }

  get usage(): LimitUsage {
    const where = this.#node === undefined ? {} : { node: this.#node };
    return { limit: 'relayedTails', ...where, used: this.#open, max: LIMITS.relayedTailsMax };
  }

  /** Counts a tail until the result is disposed of. Throws OVERLOADED at the limit. */
  open(): Disposable {
    if (isLimitReached(this.usage)) throw limitError(this.usage);
    this.#open++;
    return { [Symbol.dispose]: () => void this.#open-- };
  }
}
