/**
 * Compares the partitions of many jobs at once with the nodes that are left to each. A node is visited again for the
 * partitions of which anything was moved, so that what one held and another lacked reaches all.
 */
import type { Job, JobProgress } from '@mendlog/core';
import type { ExchangeReport } from './run-exchange.js';

export interface ComparedJob {
  readonly progress: JobProgress;
  /** The partition needs a session of its own, with one of the nodes at least. */
  readonly isLeft: boolean;
}

interface Compared {
  readonly job: Job;
  readonly progress: { -readonly [Key in keyof JobProgress]: number };
  isLeft: boolean;
  hasMoved: boolean;
}

export const VISITS_MAX = 3;

/** By partition, of which no two jobs have the same one. */
export async function compareTogether(
  jobs: readonly Job[],
  {
    nodes,
    exchange,
  }: {
    /** Those to compare with now. */
    readonly nodes: ReadonlySet<string>;
    /** Undefined where it came to nothing. */
    readonly exchange: (nodeId: string, partitions: readonly string[]) => Promise<ExchangeReport | undefined>;
  },
): Promise<ReadonlyMap<string, ComparedJob>> {
  const all = new Map(
    jobs.map((job): [string, Compared] => {
      const progress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };
      return [job.partition, { job, progress, isLeft: false, hasMoved: true }];
    }),
  );
  for (let visit = 0; visit < VISITS_MAX; visit++) {
    const moved = [...all.values()].filter(({ isLeft, hasMoved }) => hasMoved && !isLeft);
    for (const one of moved) one.hasMoved = false;
    for (const nodeId of nodes) {
      const concerned = moved.filter(({ job, isLeft }) => !isLeft && job.left.includes(nodeId));
      if (concerned.length === 0) continue;
      const report = await exchange(
        nodeId,
        concerned.map(({ job }) => job.partition),
      );
      for (const one of concerned) take(one, report);
    }
  }
  return all;
}

function take(one: Compared, report: ExchangeReport | undefined): void {
  const { partition } = one.job;
  const { progress } = one;
  progress.bytesSent += report?.bytesSent.get(partition) ?? 0;
  progress.bytesReceived += report?.bytesReceived.get(partition) ?? 0;
  const found = report?.equal.get(partition);
  if (found === undefined) {
    one.isLeft = true;
    return;
  }
  const repaired = found.missingHere + found.missingThere;
  progress.recordsCompared += found.recordsCompared;
  progress.recordsRepaired += repaired;
  if (repaired > 0) one.hasMoved = true;
}
