/** Options for BlockStore. */

import type { DigestKernel } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { DiskWatch } from '../disk/disk-watch.ts';
import type { StoreIdentity } from './indexes/store-state.ts';
import type { DecodedCommand } from './journal/commands.ts';
import type { Compress } from './maintenance/encode-blocks.ts';
import type { MissingWrites } from './missing-writes.ts';
import type { EngineSettings } from './ports/checkpoint-and-block-sizes.ts';
import type { Database } from './ports/database.ts';
import type { Files } from './ports/files.ts';

export interface BlockStoreOptions {
  readonly runtime: Runtime;
  /** The store takes ownership of `files` and `database`, and closes them, unless it fails to open. */
  readonly files: Files;
  readonly database: Database;
  readonly settings: EngineSettings;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** Compresses blocks. If undefined, new blocks stay uncompressed. */
  readonly compress?: Compress | undefined;
  /**
   * Returns the store's ID, which may change at any time, such as after a loss of writes. A store with a new ID cannot
   * vouch for its old contents, so each partition's fence (the counter up to which it rejects writes) drops to the
   * counter up to which its tombstones were purged.
   */
  readonly storeId: () => string;
  /** Receives the stored identity before the journal is replayed, and throws or returns the one to store. */
  readonly identify?: (stored: StoreIdentity | undefined) => StoreIdentity;
  /** Called once, when a new store is durable or an existing one was accepted. */
  readonly onIdentified?: (identity: StoreIdentity) => void;
  /** Whether a backup is copying the segment files. While this returns true, none is deleted. */
  readonly areFilesHeld?: () => boolean;
  /** Notified when the disk refuses writes. */
  readonly watch?: Pick<DiskWatch, 'refused'>;
  /**
   * Whether the node has peers. If so, an invalid last commit of the journal counts as a loss, rather than as a torn
   * write.
   */
  readonly hasPeers: boolean;
  /** Called if acknowledged writes may have been lost. It must durably change the store ID before it returns. */
  readonly onLoss: (what: string) => void;
  /**
   * The journal's salt (a random number that identifies it) and last commit at the last clean stop, if they are known.
   */
  readonly lastStop?: { readonly salt: number; readonly sequence: number } | undefined;
  /**
   * Called, before any `onLoss`, for damage that no crash explains. The listed segment files may hold the only copy of
   * some records, and the store will delete them, so the callback must durably preserve them or throw.
   */
  readonly onDamagedFiles?: (segments: readonly string[], missing: MissingWrites | undefined) => void;
  /** Called when corruption was repaired without losing data. */
  readonly onRepair?: (what: string) => void;
  /** Called when background work fails. The work will be retried. */
  readonly onFailure?: (cause: unknown) => void;
  /**
   * Called after each command is executed, also in a replay, with its commit's sequence number and its index in that
   * commit. The simulator uses this to check the engine.
   */
  readonly onCommand?: (command: DecodedCommand, sequence: number, index: number) => void;
}
