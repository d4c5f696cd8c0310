/** The interface of a helper thread that scans column blocks for this node's searches. */
import type { Collected, ColumnMatches, PackedBlocks, SearchDefinition } from '@mendlog/query';

export interface ScanJob {
  readonly definition: SearchDefinition;
  readonly blocks: PackedBlocks;
}

export interface ScanResult {
  /** For each block, the extents that are still needed to finish its scan. Undefined if a block is corrupt. */
  readonly wanted: ColumnMatches['wanted'] | undefined;
  readonly collected: Collected;
}

export interface ScanHelper {
  /** Whether the thread has started and has no job. */
  readonly isIdle?: boolean;
  /**
   * Offers a job to the helper. Returns undefined if the caller would be faster by itself; a busy caller's job is
   * queued even if the helper has a backlog. Otherwise the helper takes over the blocks' buffer and returns a promise,
   * which resolves to undefined if the helper has failed, and rejects with BAD_REQUEST or TOO_LARGE.
   */
  offer(job: ScanJob, isCallerBusy: boolean): Promise<ScanResult | undefined> | undefined;
  /** Has the helper empty its cache, after the jobs that it holds. */
  forgetStreams?(): Promise<void>;
}
