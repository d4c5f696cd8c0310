/** Writes overtaken by a trim or a fence. The replica has not stored them, and no hint may deliver them. */
import type { ErrorCode } from '../../errors/codes-and-http-statuses.js';
import { MendlogError } from '../../errors/mendlog-error.js';
import type { Commit } from './commit.js';
import { type Cohort, lastCounterOf, type PendingWrite, splitCohort } from './group-commit.js';
import { countResponse } from './write-outcomes.js';

/** The replica rejects writes to the partition at or below `upTo` with this code. */
export interface RefusingMark {
  readonly code: 'TRIMMED' | 'FENCED';
  readonly partition: string;
  readonly upTo: number;
}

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
    // If a group straddles the mark, its upper part is stored.
    countApart(splitCohort(cohort, isLow), 'WRITE_TIMEOUT');
  }
}
