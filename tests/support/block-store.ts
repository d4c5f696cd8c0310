// A BlockStore on real files in a folder of its own.

import { randomUUID } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { BlockStore } from '../../packages/storage/src/engine/block-store.ts';
import type { BlockStoreOptions } from '../../packages/storage/src/engine/store-options.ts';
import type { LmdbStoreOptions } from '../../packages/storage/src/store/store-options.ts';
import { withSystemPorts } from '../../packages/storage/src/store/system-ports.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { kernel, secret } from './test-store.ts';

export class BlockDisk implements AsyncDisposable {
  readonly folder = temporaryFolder();
  readonly losses: string[] = [];
  readonly repairs: string[] = [];
  readonly failures: unknown[] = [];
  storeId: string = randomUUID();
  readonly #options: Partial<LmdbStoreOptions & Pick<BlockStoreOptions, 'hasPeers' | 'tagKeyOf'>>;
  #store: BlockStore | undefined;

  constructor(options: Partial<LmdbStoreOptions & Pick<BlockStoreOptions, 'hasPeers' | 'tagKeyOf'>> = {}) {
    this.#options = options;
  }

  open(): BlockStore {
    this.#store = withSystemPorts(
      this.folder.path,
      { kernel, secret, onFailure: (cause) => this.failures.push(cause), ...this.#options },
      (ports) =>
        new BlockStore({
          hasPeers: false,
          storeId: () => this.storeId,
          onLoss: (what) => {
            this.losses.push(what);
            this.storeId = randomUUID();
          },
          onRepair: (what) => this.repairs.push(what),
          onFailure: (cause) => this.failures.push(cause),
          ...this.#options,
          ...ports,
          tagKeyOf: this.#options.tagKeyOf ?? ports.tagKeyOf,
        }),
    );
    return this.#store;
  }

  segments(): string[] {
    const blocks = this.folder.path;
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
