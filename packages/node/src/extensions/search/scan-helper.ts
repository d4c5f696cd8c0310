/** The interface of a helper thread that scans blocks and merges aggregates, and the choice of what it must take. */
import { packItems } from '@mendlog/core';
import {
  type Collected,
  type ColumnMatches,
  isAggregate,
  type Matcher,
  type PackedBlocks,
  type Pipe,
  type Plan,
  type SearchDefinition,
  termsIn,
} from '@mendlog/query';

export interface ScanJob {
  readonly definition: SearchDefinition;
  readonly blocks: PackedBlocks;
  /** The helper never declines such a job. */
  readonly isCostly?: boolean;
}

export interface ScanResult {
  /** For each block, the extents that are still needed to finish its scan. Undefined if a block is corrupt. */
  readonly wanted: ColumnMatches['wanted'] | undefined;
  readonly collected: Collected;
}

export interface MergeJob {
  readonly plan: Plan;
  /** Concatenated partial results. */
  readonly partials: Uint8Array;
  readonly finishes: boolean;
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
  /** Resolves when the merges in flight have ended, apart from those that finish a query. Undefined if there are none. */
  readonly merging?: Promise<unknown> | undefined;
  /** Runs `CompiledPlan.merge()`. Resolves to undefined if the helper has failed, and rejects with TOO_LARGE. */
  merge(job: MergeJob): Promise<Uint8Array | undefined>;
  /** Has the helper empty its cache, after the jobs that it holds. */
  forgetStreams?(): Promise<void>;
}

/** Each pipe, key and function can take about 10 ms on the largest block. */
const STEPS_MAX = 6;
const TERMS_PER_STEP = 8;
const SORTED_ROWS_PER_STEP = 2000;

function stepsOf(pipe: Pipe): number {
  // The work of these depends on the number of sets or matches, which the query does not show.
  if ((pipe.kind === 'sort' && pipe.dividers) || (pipe.kind === 'replace' && pipe.isRegexp)) return Infinity;
  if (pipe.kind === 'sort') return 1 + (pipe.offset + pipe.limit) / SORTED_ROWS_PER_STEP;
  return pipe.kind === 'stats' ? pipe.keys.length + pipe.functions.length : 1;
}

/** Returns a matcher whose plans leave their long calls to the helper. If that fails, they run on this thread. */
export function withHelper(helper: ScanHelper, matcher: Matcher): Matcher {
  return {
    ...matcher,
    compilePlan(plan) {
      const compiled = matcher.compilePlan(plan);
      const scanned = plan.pipes.slice(0, plan.pipes.findIndex(isAggregate) + 1);
      const steps = scanned.reduce((sum, pipe) => sum + stepsOf(pipe), termsIn(plan).length / TERMS_PER_STEP);
      return {
        ...compiled,
        ...(steps > STEPS_MAX && {
          on: (name, reading) => ({ ...compiled.on(name, reading), isCostly: true }),
        }),
        mergeInThread: async (partials, finishes) =>
          (await helper.merge({ plan, partials: packItems('', partials).bytes, finishes })) ??
          compiled.merge(partials, finishes),
      };
    },
  };
}
