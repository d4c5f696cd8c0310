// Divides a time budget among jobs.

/**
 * Runs the jobs round after round, beginning at index `first`, until none fits in the time that is left. A job is
 * expected to take its `minutes`, and later as long as it last took. One that is marked `once` is not repeated.
 * Returns the jobs that never ran.
 */
export async function runWithin({ jobs, first, minutes, nowMs }, runJob) {
  const endMs = nowMs() + minutes * 60_000;
  const order = jobs.map((_, i) => jobs[(first + i) % jobs.length]);
  const tookMs = new Map();
  for (let hasRun = true; hasRun;) {
    hasRun = false;
    for (const job of order) {
      const startMs = nowMs();
      if ((job.once && tookMs.has(job)) || startMs + (tookMs.get(job) ?? job.minutes * 60_000) > endMs)
        continue;
      // A job that fails at once, for a missing tool perhaps, would otherwise be repeated without a pause.
      const ok = await runJob(job);
      tookMs.set(job, ok ? nowMs() - startMs : Number.POSITIVE_INFINITY);
      hasRun = true;
    }
  }
  return jobs.filter((job) => !tookMs.has(job));
}
