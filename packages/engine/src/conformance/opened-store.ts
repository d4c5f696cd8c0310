/** The store of one conformance case. It has its own disk, and is closed and removed when the case ends. */
import type { ApplyResult, EngineStore as Store } from '@mendlog/core';
import { expectEqual, within } from './expect.ts';
import { expectDigests, framesOf } from './store-digests.ts';
import type { StoreCase, StoreDisk, StoreEngine } from './store-engine.ts';
import { bytesOf, groupOf, tagOfFrame } from './test-records.ts';

export class OpenedStore {
  readonly engine: StoreEngine;
  readonly #disk: StoreDisk;
  /** The open store. It changes with each reopen(). */
  store: Store;

  constructor(engine: StoreEngine, disk: StoreDisk, store: Store) {
    this.engine = engine;
    this.#disk = disk;
    this.store = store;
  }

  async reopen(): Promise<void> {
    await this.store.close();
    this.store = await this.#disk.open();
  }

  async apply(partition: string, frames: readonly Uint8Array[]): Promise<ApplyResult> {
    return await this.store.apply([groupOf(partition, frames)], []);
  }

  tagOf(partition: string, frame: Uint8Array): Uint8Array {
    return tagOfFrame(this.engine, partition, frame);
  }

  /** Checks that a partition holds exactly these frames, in version order, with matching digests. */
  expectRecords(partition: string, frames: readonly Uint8Array[]): void {
    expectEqual(framesOf(this.store, partition), frames, `frames of ${partition}`);
    const { records = 0, bytes = 0 } = this.store.summary(partition) ?? {};
    const expected = { records: frames.length, bytes: bytesOf(frames) };
    expectEqual({ records, bytes }, expected, `summary of ${partition}`);
    expectDigests(this.store, partition, { frames, tags: this.engine });
  }

  /** Like expectRecords(), in each state: see inEachState(). */
  expectKept(partition: string, frames: readonly Uint8Array[]): Promise<void> {
    return this.inEachState(() => this.expectRecords(partition, frames));
  }

  /** Runs a check right after a write, after the engine's background work, and after a restart. */
  async inEachState(check: () => void | Promise<void>): Promise<void> {
    await within('as acknowledged', check);
    await this.store.cleaned();
    await within('once settled', check);
    await this.reopen();
    await within('after a restart', check);
  }
}

/** Runs `use` with a new store on its own disk, then closes the store and removes the disk. */
export async function withStore(
  engine: StoreEngine,
  use: (opened: OpenedStore) => Promise<void>,
): Promise<void> {
  const disk = await engine.makeDisk();
  try {
    const opened = new OpenedStore(engine, disk, await disk.open());
    try {
      await use(opened);
    } finally {
      await opened.store.close();
    }
  } finally {
    await disk.remove();
  }
}

export function storeCase(name: string, use: (opened: OpenedStore) => Promise<void>): StoreCase {
  return { name, run: (engine) => withStore(engine, use) };
}
