/** Another core that scans column blocks for this node's searches. */
import type { Collected, ColumnMatches, PackedBlocks, SearchDefinition } from '@mendlog/query';

export interface ScanJob {
  readonly definition: SearchDefinition;
  readonly blocks: PackedBlocks;
}

export interface ScanResult {
  /** See ColumnScanner. */
  readonly wanted: ColumnMatches['wanted'] | undefined;
  readonly collected: Collected;
}

export interface ScanHelper {
  /** Whether the thread has started and has no job. */
  readonly isIdle?: boolean;
  /**
   * Returns undefined if the caller is faster by itself. A busy caller waits for its turn instead. The helper takes the
   * blocks' buffer, and resolves to undefined if it has failed. Rejects with BAD_REQUEST or TOO_LARGE.
   */
  offer(job: ScanJob, isCallerBusy: boolean): Promise<ScanResult | undefined> | undefined;
}
