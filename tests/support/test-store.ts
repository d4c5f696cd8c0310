// Opens LMDB stores with the tests' kernel and secret. TestStore keeps one in a temporary directory.
import { loadKernel, partitionKey } from '@mendlog/merkle';
import { LmdbStore } from '../../packages/storage/src/store/lmdb-store.ts';
import type { LmdbStoreOptions } from '../../packages/storage/src/store/store-options.ts';
import { copyAsCrashed } from './crash-image.ts';
import { temporaryFolder } from './temporary-folder.ts';

export const kernel = loadKernel();
export const secret = new TextEncoder().encode('a secret for tests only');
/** The key of a partition's tags. */
export const tagKeyOf = (partition: string) => partitionKey(kernel, secret, partition);

export function openStore(dataDir: string, options: Partial<LmdbStoreOptions> = {}): LmdbStore {
  // So that every test with several partitions also unloads them.
  const settings = { loadedPartitionsMax: 1, ...options.settings };
  return LmdbStore.open({ dataDir, nodeId: 'n1', kernel, secret, ...options, settings });
}

export class TestStore implements AsyncDisposable {
  #folder = temporaryFolder();
  readonly #options: Partial<LmdbStoreOptions>;
  #store: LmdbStore;

  constructor(options: Partial<LmdbStoreOptions> = {}) {
    this.#options = options;
    this.#store = openStore(this.#folder.path, options);
  }

  get dataDir(): string {
    return this.#folder.path;
  }

  get store(): LmdbStore {
    return this.#store;
  }

  /** Closes the store and opens it again; `between` may do something to its folder. */
  async reopen(between?: () => void): Promise<void> {
    await this.#store.close();
    between?.();
    this.#store = openStore(this.#folder.path, this.#options);
  }

  /** Goes on with what a process that dies now would leave. */
  async crash(): Promise<void> {
    const image = temporaryFolder();
    copyAsCrashed(this.dataDir, image.path);
    await this[Symbol.asyncDispose]();
    this.#folder = image;
    this.#store = openStore(image.path, this.#options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#store.close();
    this.#folder[Symbol.dispose]();
  }
}
