// The storage port's conformance suite, over the engine on LMDB and the one in memory.

import { type StoreEngine, storeConformance } from '@mendlog/engine/conformance';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { SEED } from '@mendlog/test-support/seed';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, tagKeyOf } from '@mendlog/test-support/test-store';
import { describe, test } from 'vitest';

const lmdb: StoreEngine = {
  kernel,
  tagKeyOf,
  makeDisk() {
    const folder = temporaryFolder();
    return { open: () => openStore(folder.path), remove: () => folder[Symbol.dispose]() };
  },
};

const memory: StoreEngine = {
  kernel,
  tagKeyOf,
  makeDisk() {
    let store: MemoryStore | undefined;
    return {
      open() {
        store = store?.reopened() ?? new MemoryStore({ storeId: 'in memory', kernel, tagKeyOf });
        return store;
      },
      remove() {},
    };
  },
};

describe.each([
  { name: 'LMDB', engine: lmdb },
  { name: 'memory', engine: memory },
])(`store (engine=$name, MENDLOG_TEST_SEED=${SEED})`, ({ engine }) => {
  for (const { name, run } of storeConformance(engine, { seed: SEED })) test(name, run);
});
