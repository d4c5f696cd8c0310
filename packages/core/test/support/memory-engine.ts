// The in-memory store with the reference digest kernel, as an engine for the conformance suite. It hashes with
// SHA-256 from Node.js, because the BLAKE3 of the other tests is too slow for the suite's 100,000 hashes.
import { createHash } from 'node:crypto';
import type { StoreEngine } from '@mendlog/engine/conformance';
import { createOracleKernel } from '@mendlog/engine/digest-oracle';
import { MemoryStore, type MemoryStoreOptions } from '@mendlog/engine/memory-store';

function hashed(...parts: (string | Uint8Array)[]): Uint8Array {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest();
}

export const MEMORY_OPTIONS: MemoryStoreOptions = {
  storeId: 'in memory',
  kernel: createOracleKernel({ deriveKey: hashed, keyedHash: hashed }),
  tagKeyOf: (partition) => hashed('of tests', partition),
};

export const memoryEngine: StoreEngine = {
  ...MEMORY_OPTIONS,
  makeDisk() {
    let store: MemoryStore | undefined;
    return {
      open() {
        store = store?.reopened() ?? new MemoryStore(MEMORY_OPTIONS);
        return store;
      },
      remove() {},
    };
  },
};
