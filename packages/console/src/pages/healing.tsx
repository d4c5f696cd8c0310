/** The Healing page: replica differences, pending hints and repair jobs. */
import { useRef, useState } from 'preact/hooks';
import { api, type Responses } from '../api.ts';
import { counted, duration, listed, number } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Action, Card, FailureNote, Time } from '../parts/basics.tsx';
import { usePermissions } from '../permissions.ts';
import { Comparison } from './comparison.tsx';

type Replicas = Responses['cluster']['replicas'];
type Compared = Replicas['partitions'][number];
type Job = Responses['antiEntropy']['jobs']['jobs'][number];

const SHOWN_MAX = 30;
const STATE_WORDS = { equal: 'equal', behind: 'lacks', differs: 'differs', unknown: 'no response' } as const;

export function HealingPage() {
  const may = usePermissions();
  const replicas = useLive(() => api().cluster.replicas.query(), 2000);
  const [compared, setCompared] = useState<string>();
  const { value } = replicas;
  return (
    <>
      <Card
        title="Replicas"
        aside={
          may.cluster('operate') && (
            <Action label="Repair now" run={() => api().antiEntropy.trigger.mutate({})} />
          )
        }
      >
        <FailureNote failure={value === undefined ? replicas.failure : undefined} />
        {value && <Comparisons {...value} />}
        {value && (
          <ReplicaTable
            partitions={value.partitions.slice(0, SHOWN_MAX)}
            compare={may.cluster('operate') ? setCompared : undefined}
          />
        )}
        {value && value.total > SHOWN_MAX && (
          <p class="hint">
            Showing {SHOWN_MAX} of {number(value.total)} partitions: the furthest behind, then the largest.
          </p>
        )}
      </Card>
      <Hints />
      <Jobs />
      {compared !== undefined && value !== undefined && (
        <Comparison
          partition={value.partitions.find(({ partitionId }) => partitionId === compared)}
          onClose={() => setCompared(undefined)}
        />
      )}
    </>
  );
}

function Comparisons({ total, differing, partitions, unreachable = [] }: Replicas) {
  const leftMs = useTimeLeft(
    partitions.reduce(
      (sum, { records: most, replicas }) =>
        sum +
        replicas.reduce(
          (missing, { records, state }) => missing + (state === 'behind' ? most - records : 0),
          0,
        ),
      0,
    ),
  );
  const isWhole = differing === 0 && unreachable.length === 0;
  const away =
    unreachable.length === 0
      ? ''
      : `${listed(unreachable)} ${unreachable.length === 1 ? 'is' : 'are'} unreachable and may be missing records. `;
  const where = away === '' ? '' : ' on the other nodes';
  const found =
    differing === 0
      ? `All replicas${where} are equal.`
      : `The replicas of ${counted(differing, 'partition')}${total > 1 ? ` of ${number(total)}` : ''}${where} differ. They will be repaired automatically${leftMs === undefined ? '' : `, in about ${duration(leftMs)}`}.`;
  return (
    <p role="status" class={isWhole ? 'note good' : 'note'}>
      {away}
      {found}
    </p>
  );
}

/** Estimates the time remaining from how fast the missing count has fallen since its peak. */
function useTimeLeft(missing: number): number | undefined {
  const peak = useRef({ missing: 0, ms: 0 });
  const nowMs = performance.now();
  if (missing === 0 || missing >= peak.current.missing) peak.current = { missing, ms: nowMs };
  const gone = peak.current.missing - missing;
  return gone > 0 ? (missing * (nowMs - peak.current.ms)) / gone : undefined;
}

function ReplicaTable({
  partitions,
  compare,
}: {
  partitions: readonly Compared[];
  compare: ((name: string) => void) | undefined;
}) {
  const nodes = [...new Set(partitions.flatMap(({ replicas }) => replicas.map(({ node }) => node)))].sort();
  return (
    <div class="wide">
      <table>
        <thead>
          <tr>
            <th scope="col">Partition</th>
            {nodes.map((node) => (
              <th scope="col" key={node}>
                {node}
              </th>
            ))}
            {compare && (
              <th scope="col">
                <span class="unseen">Compare</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {partitions.map(({ partitionId, records, replicas }) => (
            <tr key={partitionId}>
              <th scope="row">
                <a href={`#/partitions/${partitionId}`}>{partitionId}</a>
              </th>
              {nodes.map((node) => {
                const replica = replicas.find((one) => one.node === node);
                return <td key={node}>{replica && <Replica {...replica} most={records} />}</td>;
              })}
              {compare && (
                <td>
                  <button type="button" class="plain" onClick={() => compare(partitionId)}>
                    Compare
                  </button>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Replica({ records, state, most }: Compared['replicas'][number] & { most: number }) {
  const share = state === 'unknown' ? 0 : most === 0 ? 1 : records / most;
  const lacking = state === 'behind' ? ` ${number(most - records)}` : '';
  return (
    <div class={`replica ${state}`}>
      <span class="bar" style={{ '--share': `${Math.floor(share * 100)}%` }} />
      {STATE_WORDS[state]}
      {lacking}
    </div>
  );
}

function Hints() {
  const hints = useLive(() => api().hints.stats.query(), 2000);
  const waiting = Object.entries(hints.value?.byTarget ?? {}).filter(([, count]) => count > 0);
  const { oldestAgeMs, unreachable = [] } = hints.value ?? {};
  return (
    <Card title="Hints (writes queued for unreachable nodes)">
      <FailureNote failure={hints.value === undefined ? hints.failure : undefined} />
      {hints.value && waiting.length === 0 && (
        <p>
          {unreachable.length === 0
            ? 'None. Hints are replayed as soon as a node is back.'
            : `None on the reachable nodes. Hints stored on ${listed(unreachable)} are unknown.`}
        </p>
      )}
      {waiting.length > 0 && (
        <ul class="facts">
          {waiting.map(([node, count]) => (
            <li key={node}>
              <strong>{counted(count, 'write')}</strong> pending for {node}
            </li>
          ))}
          {oldestAgeMs != null && <li>The oldest has been pending for {duration(oldestAgeMs)}.</li>}
        </ul>
      )}
    </Card>
  );
}

const REASONS: Readonly<Record<string, string>> = {
  scheduled: 'scheduled',
  manual: 'manual',
  'hint-lost': 'hints were lost',
  divergence: 'replicas diverged',
  'new-store': 'new store on a node',
};

function Jobs() {
  const jobs = useLive(() => api().antiEntropy.jobs.query({ limit: 10 }), 2000);
  return (
    <Card title="Repairs">
      <FailureNote failure={jobs.value === undefined ? jobs.failure : undefined} />
      {jobs.value?.jobs.length === 0 && <p>No repairs yet.</p>}
      {(jobs.value?.jobs.length ?? 0) > 0 && (
        <div class="wide">
          <table>
            <thead>
              <tr>
                <th scope="col">Partition</th>
                <th scope="col">State</th>
                <th scope="col" class="number">
                  Repaired
                </th>
                <th scope="col">Reason</th>
                <th scope="col">Created</th>
              </tr>
            </thead>
            <tbody>
              {jobs.value?.jobs.map((job) => (
                <JobRow key={job.id} {...job} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Card>
  );
}

function JobRow({ partitionId, status, recordsRepaired, reason, createdAt, error, waitingFor }: Job) {
  const detail = error ?? (waitingFor === null ? undefined : `waiting for ${waitingFor}`);
  return (
    <tr>
      <th scope="row">{partitionId}</th>
      <td>
        {status.toLowerCase()}
        {detail && <div class="hint">{detail}</div>}
      </td>
      <td class="number">{number(recordsRepaired)}</td>
      <td class="whole">{REASONS[reason] ?? reason}</td>
      <td>
        <Time at={createdAt} />
      </td>
    </tr>
  );
}
