/**
 * Handles writes that reach a replica after its trim watermark or fence has passed their counters. (A fence is a
 * counter at or below which a replica accepts no new writes.) The replica has not stored them, and no hint may deliver
 * them.
 */
import type { ErrorCode } from '../../errors/codes-statuses-and-retryability.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import {
  type Cohort,
  countResponse,
  lastCounterOf,
  type PendingWrite,
  splitCohort,
} from './cohorts-and-outcomes.ts';
import type { Commit } from './commit-and-assign-versions.ts';

/** A replica's trim watermark or fence: it rejects writes to the partition at or below `upTo` with this code. */
export interface RefusingMark {
  readonly code: 'TRIMMED' | 'FENCED';
  readonly partition: string;
  readonly upTo: number;
}

/**
 * Counts the node's response as a failure for the writes at or below the mark. Those move to cohorts of their own, so
 * that the commit's other writes can still be acknowledged.
 */
export function countTooLate(
  commit: Commit,
  { node, self }: { node: string; self: string },
  { code, partition, upTo }: RefusingMark,
): void {
  const why = `the write came too late: counters up to ${upTo} no longer accept writes`;
  const countApart = (apart: Cohort | undefined, said: ErrorCode) => {
    if (apart === undefined) return;
    commit.cohorts.push(apart);
    countResponse(apart, { node, self, failure: new MendlogError(said, why) });
  };
  for (const cohort of commit.cohorts.filter(({ replicas }) => replicas.includes(node))) {
    const isLow = ({ group, firstCounter }: PendingWrite) =>
      group.partition === partition && firstCounter <= upTo;
    countApart(
      splitCohort(cohort, (write) => isLow(write) && lastCounterOf(write) <= upTo),
      code,
    );
    // If a group straddles the mark, the replica has stored its upper part, so this is not a clean refusal.
    countApart(splitCohort(cohort, isLow), 'WRITE_TIMEOUT');
  }
}
