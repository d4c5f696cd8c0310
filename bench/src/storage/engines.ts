/** Opens either storage engine on a directory, with the settings of a node. */
import { randomUUID } from 'node:crypto';
import type { Store } from '@mendlog/core';
import { loadKernel, partitionKey } from '@mendlog/merkle';
import { openBlockStore } from '@mendlog/node/internal';
import { LmdbStore } from '@mendlog/node/storage';

export interface OpenEngine {
  readonly store: Store;
  /** Resolves when the background work for everything written is done. */
  settle(): Promise<void>;
}

const kernel = loadKernel();

export const ENGINES = {
  lmdb(dataDir: string, secret: Uint8Array): OpenEngine {
    const store = LmdbStore.open({ dataDir, nodeId: 'bench', kernel, secret, compresses: true });
    return {
      store,
      settle: () =>
        store
          .cleaned()
          .then(() => store.indexed())
          .then(() => store.compress()),
    };
  },

  blocks(folder: string, secret: Uint8Array): OpenEngine {
    const storeId = randomUUID();
    const store = openBlockStore({
      folder,
      kernel,
      tagKeyOf: (partition) => partitionKey(kernel, secret, partition),
      compresses: true,
      hasPeers: false,
      storeId: () => storeId,
      onLoss: console.error,
      onFailure: console.error,
    });
    return { store, settle: () => store.cleaned().then(() => store.checkpoint()) };
  },
};
