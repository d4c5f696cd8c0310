/** When the replicas of each partition were last verified equal, and when their bytes were last scrubbed. */
import { api } from '../../api.ts';
import { number } from '../../format-numbers-and-times.ts';
import { useLive } from '../../live.ts';
import { type Loss, lossIn } from '../../losses.ts';
import { Button, Card, FailureNote, LastTime, Table } from '../../parts/basics.tsx';
import { describeFindings, type ProofStatus, type Verification } from './verdict.ts';

interface VerificationTableProps {
  readonly status: ProofStatus;
  readonly findings: Verification['partitions'];
  readonly losses: readonly Loss[];
  readonly compare: ((partitionId: string) => void) | undefined;
}

export function VerificationTable({
  status: { partitions, total },
  findings,
  losses,
  compare,
}: VerificationTableProps) {
  const rows = partitions.toSorted((a, b) => (a.partitionId < b.partitionId ? -1 : 1));
  return (
    <Card title="Verification">
      <Table head={['Partition', 'Replicas', 'Last verified equal', 'Last scrubbed', <td />]}>
        {rows.map(({ partitionId, replicas, isCurrent, verifiedAt, scrubbedAt, hasUnreadable }) => {
          const finding = findings.find((one) => one.partitionId === partitionId);
          const loss = lossIn(losses, partitionId, { hasUnreadable });
          const equal = replicas.length === 1 ? 'one copy' : `${replicas.length} equal`;
          return (
            <tr key={partitionId}>
              <th scope="row" class="names">
                <a href={`#/partitions/${partitionId}`}>{partitionId}</a>
              </th>
              <td>
                <span
                  class={`badge ${loss ? 'bad' : finding ? 'warn' : isCurrent ? 'good' : 'neutral'}`}
                  title={replicas.join(', ')}
                >
                  {loss ?? (finding ? describeFindings([finding]) : isCurrent ? equal : 'not confirmed')}
                </span>
              </td>
              <td>{loss ? '–' : <LastTime at={verifiedAt} />}</td>
              <td>
                <LastTime at={scrubbedAt} />
              </td>
              <td class="number">
                {compare && replicas.length > 1 && !loss && (
                  <Button
                    label="Show trees"
                    aria-label={`Show trees of ${partitionId}`}
                    onClick={() => compare(partitionId)}
                  />
                )}
              </td>
            </tr>
          );
        })}
      </Table>
      <p class="hint">
        Verifying compares the digests of all replicas. Scrubbing checks the bytes on disk against their
        checksums. {total > rows.length && <a href="#/partitions">See all {number(total)} partitions.</a>}
      </p>
    </Card>
  );
}

/** Shows on a partition's page when it was last verified and scrubbed. */
export function PartitionVerification({
  partitionId,
  losses,
}: {
  partitionId: string;
  losses: readonly Loss[];
}) {
  const { value, failure } = useLive(() => api.proof.status.query({ partitionId }), 5000, partitionId);
  const [proof] = value?.partitions ?? [];
  const loss = lossIn(losses, partitionId, proof);
  if (loss !== undefined)
    return (
      <p class="note severe">
        <strong>This partition {loss}.</strong> <a href="#/healing">See the details.</a>
      </p>
    );
  if (proof === undefined)
    return <FailureNote failure={failure?.code === 'NOT_FOUND' ? undefined : failure} />;
  return (
    <p class="hint buttons">
      <span>
        Last verified equal: <LastTime at={proof.verifiedAt} />.
      </span>
      <span>
        Last scrubbed: <LastTime at={proof.scrubbedAt} />.
      </span>
      {proof.replicas.length > 1 && <a href={`#/healing?partition=${partitionId}`}>Merkle trees</a>}
    </p>
  );
}
