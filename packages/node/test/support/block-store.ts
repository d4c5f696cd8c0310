// A BlockStore on real files in a folder of its own.
import { randomUUID } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../../../tests/support/temporary-folder.js';
import type { BlockStore } from '../../src/storage/engine/block-store.js';
import { type OpenBlockStoreOptions, openBlockStore } from '../../src/storage/open-block-store.js';
import { kernel, tagKeyOf } from './test-store.js';

export class BlockDisk implements AsyncDisposable {
  readonly folder = temporaryFolder();
  readonly losses: string[] = [];
  readonly repairs: string[] = [];
  readonly failures: unknown[] = [];
  storeId: string = randomUUID();
  readonly #options: Partial<OpenBlockStoreOptions>;
  #store: BlockStore | undefined;

  constructor(options: Partial<OpenBlockStoreOptions> = {}) {
    this.#options = options;
  }

  open(): BlockStore {
    this.#store = openBlockStore({
      folder: this.folder.path,
      kernel,
      tagKeyOf,
      compresses: true,
      hasPeers: false,
      storeId: () => this.storeId,
      onLoss: (what) => {
        this.losses.push(what);
        this.storeId = randomUUID();
      },
      onRepair: (what) => this.repairs.push(what),
      onFailure: (cause) => this.failures.push(cause),
      ...this.#options,
    });
    return this.#store;
  }

  segments(): string[] {
    const blocks = join(this.folder.path, 'blocks');
    return readdirSync(blocks)
      .filter((name) => name.endsWith('.segment'))
      .sort()
      .map((name) => join(blocks, name));
  }

  segmentBytes(): number {
    return this.segments().reduce(
      (sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  }

  async remove(): Promise<void> {
    await this.#store?.close();
    this.folder[Symbol.dispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.remove();
  }
}
