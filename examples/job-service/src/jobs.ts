/** A stream for each job, and a projection over all of them. */
import type { Client } from 'mendlog';
import { JobEvent, Progress } from './schemas.ts';

/** Adds an event to a job's stream, where `@serial` gives it the next ID. A repeat with the same key stores nothing. */
export function report(client: Client, job: string, event: JobEvent, idempotencyKey: string) {
  return client.partition(`job.${job}@serial`, { schema: JobEvent }).append(event, { idempotencyKey });
}

/** Keeps the progress of every job up to date. The replicas share the jobs, and take over from one that stops. */
export function project(client: Client, signal: AbortSignal): Promise<void> {
  const progress = client.partition('progress@serial', { schema: Progress });
  return client.consumeEach(
    'job.*',
    'progress',
    async ({ id, value, deleted }, { partition }) => {
      if (deleted) return;
      await progress.modify(partition, (before = { events: 0, latest: '', lastId: 0 }) =>
        // After a crash, an event can come again.
        id <= before.lastId ? before : { events: before.events + 1, latest: value.text, lastId: id },
      );
    },
    { schema: JobEvent, signal },
  );
}
