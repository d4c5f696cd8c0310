/** The meta.json of an open store. */

import { randomUUID } from 'node:crypto';
import { chownToDirOwner } from './dir-owner.ts';
import { type StoreMeta, writeMeta, writeMetaInBackground } from './meta-file.ts';

export class OpenMeta {
  readonly #dataDir: string;
  #current: StoreMeta;
  #updates = 0;
  #noting: Promise<void> | undefined;

  constructor(dataDir: string, meta: StoreMeta) {
    this.#dataDir = dataDir;
    this.#current = meta;
  }

  get current(): StoreMeta {
    return this.#current;
  }

  /**
   * Changes fields of meta.json, and flushes it before returning. If the write fails this throws, and the change is
   * written with the next one.
   */
  update(fields: Partial<StoreMeta>): void {
    this.#current = { ...this.#current, ...fields };
    writeMeta(this.#dataDir, this.#current);
    this.#updates++;
    chownToDirOwner(this.#dataDir);
  }

  /**
   * Like update(), but writes in the background and ignores failures, so that a hung or full disk does not stop the
   * caller.
   */
  note(fields: Partial<StoreMeta>): void {
    this.#current = { ...this.#current, ...fields };
    this.#noting ??= this.#writeNotes();
  }

  /** The background write that note() has started, while it is in progress. Never rejects. */
  get noting(): Promise<void> | undefined {
    return this.#noting;
  }

  async #writeNotes(): Promise<void> {
    for (let written: StoreMeta | undefined; written !== this.#current;) {
      const updates = this.#updates;
      written = this.#current;
      await writeMetaInBackground(this.#dataDir, written, () => this.#updates > updates)
        .then(() => chownToDirOwner(this.#dataDir))
        .catch(() => {});
    }
    this.#noting = undefined;
  }

  /**
   * Gives the store a new ID. An ID promises that the store has all writes acknowledged under it, so a store that may
   * have lost any needs a new one.
   */
  renewStoreId(): void {
    this.update({ storeId: randomUUID(), isRenewed: true, recoveryOrigins: undefined });
  }
}
