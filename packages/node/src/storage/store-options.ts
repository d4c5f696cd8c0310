/** Options for LmdbStore. */

import type { DigestKernel } from '@mendlog/core';
import type { DiskTrouble } from '../common/disk-trouble.js';

export interface LmdbStoreOptions {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly kernel: DigestKernel;
  /** Keys the record hashes. */
  readonly secret: Uint8Array;
  /** Replaces the sealed copies of that secret in meta.json. By default they stay as they are. */
  readonly sealedSecret?: readonly string[] | undefined;
  /** The node's listen address, shown to any process that finds the data directory locked. */
  readonly address?: string | undefined;
  /** Flushed but unindexed bytes at which writes get backpressure. Defaults to LIMITS.overlayBytesMax. */
  readonly overlayBytesMax?: number;
  /** Compresses records in the background, as a running node does. Commands and backups leave them as they are. */
  readonly compresses?: boolean;
  /** Called with a description of any corruption found while the store opens. */
  readonly onDamage?: (what: string) => void;
  /** Called when the disk starts rejecting writes, and with undefined when it recovers. */
  readonly onDiskTrouble?: (trouble: DiskTrouble | undefined) => void;
  /** Called when the journal cannot be written or removed. Commits go directly to LMDB for a while. */
  readonly onJournalFailure?: (cause: unknown) => void;
  /** Called when background compression fails. Nothing is lost, and it is retried. */
  readonly onCompressionFailure?: (cause: unknown) => void;
  /** Takes a new store id, and replaces a meta.json that is missing or corrupt. */
  readonly recover?: boolean | undefined;
}
