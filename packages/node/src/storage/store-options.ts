/** The options of a store on LMDB. */

import type { DigestKernel } from '@mendlog/core';
import type { DiskTrouble } from '../common/disk-trouble.js';

export interface LmdbStoreOptions {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly kernel: DigestKernel;
  readonly secret: Uint8Array;
  /** Where the node listens, for whoever finds its folder in use. */
  readonly address?: string | undefined;
  /** Bytes of records that are flushed and not indexed yet, at which writes wait; LIMITS.overlayBytesMax unless told. */
  readonly overlayBytesMax?: number;
  /** Told what is found of damage when the store opens, in a sentence. */
  readonly onDamage?: (what: string) => void;
  /** Told when the disk begins to refuse writes, and, with undefined, when it takes them again. */
  readonly onDiskTrouble?: (trouble: DiskTrouble | undefined) => void;
  /** Told why the journal could not be written or removed. Commits go to LMDB for a while. */
  readonly onJournalFailure?: (cause: unknown) => void;
  /** Takes a new store id, and replaces a meta.json that is missing or corrupt. */
  readonly recover?: boolean | undefined;
}
