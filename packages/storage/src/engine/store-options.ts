/** Options for BlockStore. */

import type { DigestKernel } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { DiskWatch } from '../system/disk-watch.js';
import type { StoreIdentity } from './index/store-state.js';
import type { DecodedCommand } from './journal/commands.js';
import type { Compress } from './maintenance/encode-blocks.js';
import type { MissingWrites } from './missing-writes.js';
import type { Database } from './ports/database.js';
import type { Files } from './ports/files.js';
import type { EngineSettings } from './settings/checkpoint-and-block-sizes.js';

export interface BlockStoreOptions {
  readonly runtime: Runtime;
  /** The store closes both, unless it fails to open. */
  readonly files: Files;
  readonly database: Database;
  readonly settings: EngineSettings;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** Without it, new blocks stay uncompressed. */
  readonly compress?: Compress | undefined;
  /** Returns the store's ID. The ID may change at any time, which lowers the fences to the purge watermarks. */
  readonly storeId: () => string;
  /** Receives the stored identity before the journal is replayed, and throws or returns the one to store. */
  readonly identify?: (stored: StoreIdentity | undefined) => StoreIdentity;
  /** Called once, when a new log is durable or an existing one was accepted. */
  readonly onIdentified?: (identity: StoreIdentity) => void;
  /** While it returns true, no segment file is deleted. */
  readonly areFilesHeld?: () => boolean;
  /** Told when the disk refuses writes. */
  readonly watch?: Pick<DiskWatch, 'refused'>;
  /** Whether a broken last commit of the journal counts as a loss, rather than as a torn write. */
  readonly hasPeers: boolean;
  /** Acknowledged writes may be lost. It must durably change the store ID before it returns. */
  readonly onLoss: (what: string) => void;
  /** The journal's salt and last commit at the store's last clean stop, if they are known. */
  readonly lastStop?: { readonly salt: number; readonly sequence: number } | undefined;
  /**
   * Reports damage that no crash explains, before `onLoss`. The segment files may hold the only copy of records, and
   * the store will delete them, so it must durably preserve them or throw.
   */
  readonly onDamagedFiles?: (segments: readonly string[], missing: MissingWrites | undefined) => void;
  /** Corruption was repaired without a loss. */
  readonly onRepair?: (what: string) => void;
  /** Background work has failed, and will be retried. */
  readonly onFailure?: (cause: unknown) => void;
  /** Called after each command with its place in the journal, in a replay too. The simulator checks the engine by it. */
  readonly onCommand?: (command: DecodedCommand, sequence: number, index: number) => void;
}
