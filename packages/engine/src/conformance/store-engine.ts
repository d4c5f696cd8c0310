/** The interfaces between a storage engine, the conformance suite and a test runner. */
import type { DigestKernel, EngineStore as Store } from '@mendlog/core';

/** The storage engine that `storeConformance()` tests. */
export interface StoreEngine {
  /** The result of `loadKernel()`. */
  readonly kernel: DigestKernel;
  /** Returns the key that the engine's stores use for a partition's record hashes. */
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** Creates empty storage, such as a directory, a database or an object. Each case gets its own. */
  makeDisk(): StoreDisk | Promise<StoreDisk>;
}

/** The storage that survives closing a store. */
export interface StoreDisk {
  /** Opens the store on this disk. Any previous store has been closed. */
  open(): Store | Promise<Store>;
  /** Releases the disk. The store has been closed. */
  remove(): void | Promise<void>;
}

/** One test of the conformance suite. */
export interface ConformanceCase {
  /** A title of the form `subsystem: condition (parameters)`, unique in its suite. */
  readonly name: string;
  /** Rejects with an Error that shows the expected and actual values. */
  run(): Promise<void>;
}

/** A case that is not yet bound to an engine. */
export interface StoreCase {
  readonly name: string;
  run(engine: StoreEngine): Promise<void>;
}
