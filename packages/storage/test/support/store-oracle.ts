// The in-memory store as the oracle of the LMDB store. It records its operations, so that after a crash it can go
// back to the state that the LMDB store had reached.
import type { EngineStore } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';

/** Something that is done to a store, to either of the two alike. */
export type Deed = (store: EngineStore) => Promise<unknown>;

export class Oracle {
  #deeds: readonly Deed[] = [];
  #store = new MemoryStore({ storeId: 'oracle', kernel, tagKeyOf });

  get store(): EngineStore {
    return this.#store;
  }

  async perform(deed: Deed): Promise<unknown> {
    this.#deeds = [...this.#deeds, deed];
    return await deed(this.#store);
  }

  /** Another one, to which more was done. */
  async with(deeds: readonly Deed[]): Promise<Oracle> {
    const other = new Oracle();
    for (const deed of [...this.#deeds, ...deeds]) await other.perform(deed);
    return other;
  }

  become(other: Oracle): void {
    this.#deeds = other.#deeds;
    this.#store = other.#store;
  }
}
