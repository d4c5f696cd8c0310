/** The card of the Merkle trees, and the choice of a partition and two of its replicas. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { useLive } from '../../live.ts';
import { type Loss, lossIn } from '../../losses.ts';
import { Card, Choice, FailureNote } from '../../parts/basics.tsx';
import type { Verification } from '../verification/verdict.ts';
import { type Subject, worstOf } from './comparison.ts';
import { TreePairView } from './tree-pair.tsx';

const CHOICES_MAX = 100;

interface TreesProps {
  /**
   * A partition that was selected elsewhere on the page or in the URL. Each new object moves the focus to this card.
   */
  readonly requested: Subject | undefined;
  readonly findings: Verification['partitions'];
  readonly losses: readonly Loss[];
  readonly down: readonly string[];
}

export function Trees({ requested, findings, losses, down }: TreesProps) {
  const list = useLive(() => api.partitions.list.query({ limit: CHOICES_MAX }), 30_000);
  const [subject, setSubject] = useState<Subject & { isChosen?: boolean }>();
  const form = useRef<HTMLDivElement>(null);
  const differenceIn = (name: string | undefined) =>
    worstOf(findings.filter((one) => one.partitionId === name));
  const choose = (partitionId: string) =>
    setSubject({ partitionId, ...differenceIn(partitionId), isChosen: true });

  // Unless the user has chosen a partition, select one whose replicas differ. It stays selected after the repair.
  const worst = differenceIn(subject?.partitionId) ?? (subject?.isChosen ? undefined : worstOf(findings));
  const [largest] = list.value?.partitions.toSorted((a, b) => b.records - a.records) ?? [];
  useEffect(() => {
    setSubject((last) =>
      worst && !(last?.isChosen && last.pair) ? { ...last, ...worst } : (last ?? largest),
    );
  }, [JSON.stringify(worst), largest?.partitionId]);
  useEffect(() => {
    if (requested === undefined) return;
    choose(requested.partitionId);
    form.current?.querySelector('select')?.focus();
    form.current?.scrollIntoView();
  }, [requested]);

  const partitionId = subject?.partitionId ?? '';
  const placement = useLive(
    async () => subject && (await api.proof.status.query({ partitionId })),
    5000,
    `${partitionId} ${losses.length}`,
  );
  const [proof] = placement.value?.partitions ?? [];
  const loss = subject && lossIn(losses, partitionId, proof);
  const replicas = proof?.replicas.toSorted() ?? [];
  const [node1 = '', node2 = ''] =
    subject?.pair ?? replicas.toSorted((a, b) => Number(down.includes(a)) - Number(down.includes(b)));
  const pair = (...nodes: [string, string]) => setSubject({ partitionId, pair: nodes, isChosen: true });
  const names = [...(subject ? [subject] : []), ...findings, ...(list.value?.partitions ?? [])].map(
    (one) => one.partitionId,
  );
  return (
    <Card
      title="Merkle trees"
      aside={
        <div class="form" ref={form}>
          <Choice
            label="Partition"
            value={partitionId}
            options={[...new Set(names)].sort()}
            change={choose}
          />
          <Choice
            label="Compare"
            value={node1}
            options={replicas}
            change={(node) => pair(node, node === node2 ? node1 : node2)}
          />
          <Choice
            label="with"
            value={node2}
            options={replicas}
            change={(node) => pair(node === node1 ? node2 : node1, node)}
          />
        </div>
      }
    >
      <FailureNote failure={subject ? placement.failure : list.failure} />
      {placement.value?.partitions.length === 0 && <p>{partitionId} has no records to compare.</p>}
      {loss && (
        <p class="hint">
          {partitionId} {loss}, so its trees are not drawn. Digests can match even if every replica has lost
          the same records.
        </p>
      )}
      {proof && node2 !== '' && !loss && (
        <TreePairView
          key={`${partitionId} ${node1} ${node2}`}
          partitionId={partitionId}
          node1={node1}
          node2={node2}
        />
      )}
    </Card>
  );
}
