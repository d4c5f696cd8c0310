/** The Merkle repair jobs of all nodes, with their progress and controls. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { few } from '../../format-numbers-and-times.ts';
import { useLive } from '../../live.ts';
import { type Loss, lossIn, withLocalTimes } from '../../losses.ts';
import { Action, Button, Card, FailureNote, Time } from '../../parts/basics.tsx';
import { usePermissions } from '../../permissions.ts';
import { describeProgress, isUnfinished, type Job, REASONS, rowsOf, stateOf } from './job-rows.ts';

const JOBS_FIRST = 5;
const JOBS_MAX = 200;

async function fetchJobs(limit: number) {
  const { list } = api.jobs;
  const newest = await list.query({ limit });
  const hasMore = newest.next !== undefined;
  const statuses = hasMore ? (['RUNNING', 'PENDING'] as const) : [];
  const unfinished = await Promise.all(statuses.map((status) => list.query({ status, limit })));
  return { ...newest, hasMore, jobs: rowsOf([newest, ...unfinished].flatMap(({ jobs }) => jobs)) };
}

export function Jobs({ pause, losses }: { pause: ComponentChildren; losses: readonly Loss[] }) {
  const mayOperate = usePermissions().cluster('operate');
  const [limit, setLimit] = useState(JOBS_FIRST);
  const { value, failure, refresh } = useLive(() => fetchJobs(limit), limit === JOBS_FIRST ? 2000 : 5000);
  return (
    <Card
      title="Repair jobs"
      aside={
        mayOperate && (
          <span class="buttons">
            <Action label="Repair now" run={() => api.jobs.trigger.mutate().then(refresh)} />
            {pause}
          </span>
        )
      }
    >
      <FailureNote failure={failure} />
      {value?.jobs.length === 0 && <p class="hint">No Merkle repair has run yet.</p>}
      <ul class="jobs">
        {value?.jobs.map((job) => (
          <JobRow
            key={job.id}
            job={job}
            loss={lossIn(losses, job.partitionId)}
            changed={mayOperate ? refresh : undefined}
          />
        ))}
      </ul>
      {value?.unreachable && <p class="hint">The jobs of {few(value.unreachable)} are unknown.</p>}
      {value?.hasMore && (
        <Button
          label={`Show ${limit === JOBS_MAX ? 'fewer' : 'more'} jobs`}
          kind="plain older"
          onClick={() => setLimit(limit === JOBS_MAX ? JOBS_FIRST : JOBS_MAX)}
        />
      )}
    </Card>
  );
}

interface JobRowProps {
  readonly job: Job;
  readonly loss: string | undefined;
  /** Called after the job is paused, resumed or cancelled. If undefined, the row has no buttons. */
  readonly changed: (() => void) | undefined;
}

function JobRow({ job, loss, changed }: JobRowProps) {
  const { id: jobId, partitionId, progress, waitingFor, isPaused } = job;
  const { tone, text } = stateOf(job);
  const control = (call: 'pause' | 'resume' | 'cancel') => () =>
    api.jobs[call].mutate({ jobId }).then(changed);
  return (
    <li>
      <div>
        <strong>{partitionId}</strong>{' '}
        <span class={`badge ${loss && tone === 'good' ? 'neutral' : tone}`}>{text}</span>
        <div class="hint">
          {job.node}, {REASONS[job.reason]}, <Time at={job.createdAt} />
        </div>
      </div>
      <div>
        {describeProgress(job)}
        {progress?.recordsTotal && (!loss || isUnfinished(job)) ? (
          <progress aria-label="Records repaired" max={progress.recordsTotal} value={job.recordsRepaired} />
        ) : null}
        <div class="hint">{waitingFor ? `waiting for ${withLocalTimes(waitingFor)}` : job.error}</div>
      </div>
      {changed && isUnfinished(job) && (
        <span class="buttons">
          <Action label={isPaused ? 'Resume' : 'Pause'} run={control(isPaused ? 'resume' : 'pause')} />
          <Action label="Cancel" kind="danger" run={control('cancel')} />
        </span>
      )}
    </li>
  );
}
