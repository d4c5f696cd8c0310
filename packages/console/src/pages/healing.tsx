/** The Healing page: whether the replicas are equal, what happened to them, and what is being repaired. */
import { useEffect, useState } from 'preact/hooks';
import { api, type Health } from '../api.ts';
import { Demo } from '../healing/demo.tsx';
import { Timeline } from '../healing/history/timeline.tsx';
import { Jobs } from '../healing/jobs/jobs.tsx';
import { Network } from '../healing/network/network.tsx';
import type { Subject } from '../healing/trees/comparison.ts';
import { Trees } from '../healing/trees/trees.tsx';
import { Banner } from '../healing/verification/banner.tsx';
import { useVerification } from '../healing/verification/use-verification.ts';
import { lossVerdictOf } from '../healing/verification/verdict.ts';
import { VerificationTable } from '../healing/verification/verification-table.tsx';
import { useObservations } from '../observations.ts';
import { Action } from '../parts/basics.tsx';
import { ProblemNotes } from '../parts/problem-notes.tsx';
import { usePermissions } from '../permissions.ts';
import { problemsOf } from '../problems.ts';

interface HealingProps {
  readonly health: Health;
  readonly refreshHealth: () => void;
  readonly parameters: string;
}

export function HealingPage({ health, refreshHealth, parameters }: HealingProps) {
  const may = usePermissions();
  const { status, found, verdict, down, isPaused, verify, failure } = useVerification(health);
  const { partitions: findings = [], losses: foundLosses = [] } = found ?? {};
  const reported = health.losses ?? [];
  const losses = reported.length > 0 ? reported : foundLosses;
  // Use both sources to match partitions by name: only a verification reports names without the token's prefix.
  const allLosses = [...reported, ...foundLosses];
  const [requested, setRequested] = useState<Subject>();
  useEffect(() => {
    const partitionId = new URLSearchParams(parameters).get('partition');
    if (partitionId) setRequested({ partitionId });
  }, [parameters]);

  const togglePause = () => api.jobs[isPaused ? 'resume' : 'pause'].mutate({}).then(refreshHealth);
  const pause = may.cluster('operate') && (
    <Action label={isPaused ? 'Resume repair' : 'Pause repair'} run={togglePause} />
  );
  // Only a running node can tell its history, links and jobs. The banner says once that none responds.
  const isAnyUp = down.length === 0 || down.length < health.nodes.length;
  const observations = useObservations(down.length > 0);
  const obstacles = problemsOf(health, undefined, observations).filter(
    ({ isLoss, isSevere, delaysRepair, isOutage }) => !isLoss && (isSevere || delaysRepair || isOutage),
  );
  return (
    <>
      <Banner
        verdict={lossVerdictOf(losses) ?? verdict}
        verify={verify}
        losses={losses}
        refreshHealth={refreshHealth}
      >
        {isPaused && pause}
      </Banner>
      {may.cluster('operate') && <Demo pause={pause} />}
      {obstacles.length > 0 && <ProblemNotes problems={obstacles} verdict={verdict} />}
      {isAnyUp && (
        <>
          <div class="overview">
            {may.cluster('observe') && <Network nodes={health.nodes} losses={health.losses ?? []} />}
            <Timeline losses={allLosses} />
          </div>
          {may.isConfirmed && status?.partitions.some(({ replicas }) => replicas.length > 1) && (
            <Trees losses={allLosses} requested={requested} findings={findings} down={down} />
          )}
          {may.cluster('observe') && <Jobs losses={allLosses} pause={pause} />}
        </>
      )}
      {status && status.total > 0 && !failure && (
        <VerificationTable
          losses={allLosses}
          status={status}
          findings={findings}
          compare={may.isConfirmed ? (partitionId) => setRequested({ partitionId }) : undefined}
        />
      )}
    </>
  );
}
