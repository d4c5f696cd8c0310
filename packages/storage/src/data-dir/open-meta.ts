/** The meta.json of an open store. */

import { randomUUID } from 'node:crypto';
import { chownToDirOwner } from './dir-owner.js';
import { type StoreMeta, writeMeta } from './meta-file.js';

export class OpenMeta {
  readonly #dataDir: string;
  #current: StoreMeta;

  constructor(dataDir: string, meta: StoreMeta) {
    this.#dataDir = dataDir;
    this.#current = meta;
  }

  get current(): StoreMeta {
    return this.#current;
  }

  /** Flushed on return. If the write fails this throws, and the change is written with the next one. */
  update(fields: Partial<StoreMeta>): void {
    this.#current = { ...this.#current, ...fields };
    writeMeta(this.#dataDir, this.#current);
    chownToDirOwner(this.#dataDir);
  }

  /** The store ID vouches for all acknowledged writes, so a store that may have lost any takes a new one. */
  renewStoreId(): void {
    this.update({ storeId: randomUUID(), isRenewed: true, recoveryOrigins: undefined });
  }
}
