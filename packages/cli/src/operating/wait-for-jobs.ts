/** Waits for repair jobs to finish. There is no timeout: it takes as long as the repair does. */

import { setTimeout as delay } from 'node:timers/promises';
import { Progress } from '../terminal/progress.ts';
import { say } from '../terminal/standard-error.ts';
import { progressOf, type ShownJob } from './jobs.ts';

const POLL_MS = 200;
const POLL_MS_MAX = 5000;
/** How long the jobs may make no progress before the command prints what they are waiting for. */
const SILENCE_MS = 2000;

/** Resolves to the final state of each job, except those that a node evicted before they were seen to finish. */
export async function waitForJobs(
  jobIds: ReadonlySet<string>,
  { allJobs, signal }: { allJobs: () => Promise<readonly ShownJob[]>; signal: AbortSignal },
): Promise<ShownJob[]> {
  using progress = new Progress('partitions');
  const beganMs = performance.now();
  const ended = new Map<string, ShownJob>();
  let openBefore = 0;
  let movedMs = beganMs;
  let reported: string | undefined;
  for (;;) {
    const jobs = (await allJobs()).filter(({ id }) => jobIds.has(id));
    for (const job of jobs) if (job.finishedAt !== null) ended.set(job.id, job);
    const open = jobs.filter(({ finishedAt }) => finishedAt === null);
    const [first] = open;
    if (first === undefined) return [...ended.values()];
    const done = jobIds.size - open.length;
    const copying = open.find((job) => job.progress?.timeLeftMs);
    if (copying === undefined) progress.show(done, done / jobIds.size);
    else
      progress.showText(
        `${done} of ${jobIds.size} partitions; ${copying.partitionId}: ${progressOf(copying)}`,
      );

    const nowMs = performance.now();
    if (open.length !== openBefore || open.some(({ status }) => status === 'RUNNING')) movedMs = nowMs;
    openBefore = open.length;
    const why = `${first.partitionId} waits for ${first.waitingFor}`;
    if (nowMs - movedMs >= SILENCE_MS && why !== reported) {
      progress.clear();
      say(why);
      reported = why;
    }
    // Each response lists all jobs, so poll less often as the wait grows.
    const pauseMs = Math.min(Math.max(POLL_MS, (nowMs - beganMs) / 10), POLL_MS_MAX);
    await delay(pauseMs, undefined, { signal });
  }
}
