/**
 * Hooks for observing decisions that leave no trace in messages or on disk. The simulator checks them against its
 * invariants.
 */
import type { CatalogEntry, CatalogPromise, ChangeStep } from '@mendlog/core/cluster';

export interface ReplicationObserver {
  /** Called when a change of a partition's catalog entry begins. */
  catalogChange(partition: string): CatalogChangeObserver;
  /** Called when a partition's retention pass begins. The returned function is called before each of its trims. */
  retentionPass(partition: string): (counter: number) => void;
  /** Called when a pass of the retention rules begins. The result is called before each of its trims. */
  rulePass(): (partition: string, counter: number) => void;
}

export interface CatalogChangeObserver {
  /** Called for each step of the change. `committed` is the entry that this node has when the step begins. */
  step(step: ChangeStep, committed: CatalogEntry | undefined): void;
  promised(promises: Iterable<CatalogPromise>): void;
  /** Called if the change ends before its last step. `isInDoubt` means that it may still take effect. */
  abandoned(isInDoubt: boolean): void;
}
