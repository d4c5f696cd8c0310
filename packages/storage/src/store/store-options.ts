/** Options for LmdbStore. */

import type { DigestKernel, DiskTrouble } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { EngineSettings } from '../engine/ports/checkpoint-and-block-sizes.ts';

export interface LmdbStoreOptions {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly kernel: DigestKernel;
  /** The secret that keys the record hashes. */
  readonly secret: Uint8Array;
  /** Encrypted copies of `secret`, which replace those in meta.json. By default the stored copies are kept. */
  readonly sealedSecret?: readonly string[] | undefined;
  /** The node's listen address, shown to any process that finds the data directory locked. */
  readonly address?: string | undefined;
  /** Whether new blocks are compressed. Defaults to what the directory was last opened with, or else true. */
  readonly compresses?: boolean;
  /** The runtime of the node, whose supervisor then runs the store's background tasks. */
  readonly runtime?: Runtime;
  readonly settings?: Partial<EngineSettings>;
  /** Called with a description of any corruption found while the store opens. */
  readonly onDamage?: (what: string) => void;
  /** Called when the disk starts rejecting writes, and with undefined when it recovers. */
  readonly onDiskTrouble?: (trouble: DiskTrouble | undefined) => void;
  /** Called when background work fails. Nothing is lost, and it is retried. */
  readonly onFailure?: (cause: unknown) => void;
  /** Whether the directory is a backup in progress. If so, nothing is written beside the store. */
  readonly isBackup?: boolean;
  /**
   * Gives the store a new ID when it opens. migrateStore() then also replaces a meta.json that is missing or corrupt.
   */
  readonly recover?: boolean | undefined;
}
