/** Writes that a trim or a fence has overtaken: their replica has not stored them, and no hint may bring them. */
import { type ErrorCode, MendlogError } from '../errors.js';
import type { Commit } from './commit.js';
import { type Cohort, lastCounterOf, type PendingWrite, splitCohort } from './group-commit.js';
import { countAnswer } from './write-outcomes.js';

/** At or below `upTo` a replica takes no write of the partition, and says so with the code. */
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
  const why = `the write came too late: at or below counter ${upTo} nothing new is taken any more`;
  const countApart = (apart: Cohort | undefined, said: ErrorCode) => {
    if (apart === undefined) return;
    commit.cohorts.push(apart);
    countAnswer(apart, { node, self, failure: new MendlogError(said, why) });
  };
  for (const cohort of commit.cohorts.filter(({ replicas }) => replicas.includes(node))) {
    const isLow = ({ group, firstCounter }: PendingWrite) =>
      group.partition === partition && firstCounter <= upTo;
    countApart(
      splitCohort(cohort, (write) => isLow(write) && lastCounterOf(write) <= upTo),
      code,
    );
    // Of a group that lies on both sides the upper part is there.
    countApart(splitCohort(cohort, isLow), 'WRITE_TIMEOUT');
  }
}
