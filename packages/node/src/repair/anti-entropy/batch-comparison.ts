/**
 * Compares the partitions of many jobs in one batch with each job's remaining nodes. Partitions in which
 * records were transferred are compared again, so that those records reach every replica.
 */
import type { Job, JobProgress } from '@mendlog/core/repair';
import type { ExchangeReport } from './run-exchange.js';

export interface ComparedJob {
  readonly progress: JobProgress;
  /** The partition needs its own session with at least one of the nodes. */
  readonly isLeft: boolean;
}

interface Compared {
  readonly job: Job;
  readonly progress: { -readonly [Key in keyof JobProgress]: number };
  isLeft: boolean;
  hasMoved: boolean;
}

export const VISITS_MAX = 3;

/** Returns the results by partition. No two jobs may have the same partition. */
export async function compareBatch(
  jobs: readonly Job[],
  {
    nodes,
    exchange,
  }: {
    /** The nodes to compare with. */
    readonly nodes: ReadonlySet<string>;
    /** Resolves to undefined if the exchange failed or the peer does not support it. */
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
