/** The Partitions page: a searchable, sortable list. */
import { cursorPages } from '@mendlog/core';
import { useEffect, useState } from 'preact/hooks';
import { api, type Responses } from '../api.ts';
import { type Failure, failureOf } from '../failure.ts';
import { bytes, counted, number } from '../format-numbers-and-times.ts';
import { type Loss, lossIn } from '../losses.ts';
import { Card, FailureNote, LastTime } from '../parts/basics.tsx';
import { PartitionForm } from '../parts/partition-form.tsx';
import { usePermissions } from '../permissions.ts';

type Totals = Responses['partitions']['list']['partitions'][number];
type Column = 'partitionId' | 'records' | 'bytes' | 'storedBytes';

const PAGE = 1000;
const SHOWN_MAX = 200;

/** Loads all partitions, page by page. */
function usePartitions(epoch: number): {
  partitions: readonly Totals[];
  isComplete: boolean;
  failure?: Failure;
} {
  const [state, setState] = useState<ReturnType<typeof usePartitions>>({ partitions: [], isComplete: false });
  useEffect(() => {
    let isOver = false;
    const fetchAll = async () => {
      const partitions: Totals[] = [];
      for await (const page of cursorPages((cursor) =>
        api().partitions.list.query({ limit: PAGE, cursor }),
      )) {
        partitions.push(...page.partitions);
        if (isOver) return;
        setState({ partitions: [...partitions], isComplete: page.next === undefined });
      }
    };
    fetchAll().catch((thrown: unknown) => {
      if (!isOver) setState((before) => ({ ...before, failure: failureOf(thrown) }));
    });
    return () => {
      isOver = true;
    };
  }, [epoch]);
  return state;
}

type FetchPage<Row> = (page: {
  limit: number;
  cursor: string | undefined;
}) => Promise<{ partitions: readonly Row[]; next?: string | undefined }>;

/**
 * Loads extra table columns for all partitions, as a map by partition name. Returns undefined while loading, after a
 * failure, or without `isAllowed`.
 */
function useColumns<Row extends { partitionId: string }>(fetchPage: FetchPage<Row>, isAllowed = true) {
  const [rows, setRows] = useState<ReadonlyMap<string, Row>>();
  useEffect(() => {
    const fetchAll = async () => {
      const all = new Map<string, Row>();
      for await (const page of cursorPages((cursor) => fetchPage({ limit: PAGE, cursor })))
        for (const row of page.partitions) all.set(row.partitionId, row);
      return all;
    };
    if (isAllowed) fetchAll().then(setRows, () => setRows(undefined));
  }, [isAllowed]);
  return rows;
}

export function PartitionsPage({ losses }: { losses: readonly Loss[] }) {
  const may = usePermissions();
  const [epoch, setEpoch] = useState(0);
  const [wanted, setWanted] = useState('');
  const [column, setColumn] = useState<Column>('partitionId');
  const [isCreating, setIsCreating] = useState(false);
  const { partitions, isComplete, failure } = usePartitions(epoch);
  const stored = useColumns((page) => api().cluster.disks.query(page), may.cluster('observe'));
  const proofs = useColumns((page) => api().proof.status.query({ ...page, order: 'name' }));
  const found = partitions
    .map((totals) => ({ ...totals, storedBytes: stored?.get(totals.partitionId)?.storedBytes ?? 0 }))
    .filter(({ partitionId }) => partitionId.toLowerCase().includes(wanted.toLowerCase()));
  found.sort((a, b) =>
    column === 'partitionId' ? (a.partitionId < b.partitionId ? -1 : 1) : b[column] - a[column],
  );
  const verified = (name: string) => {
    const loss = lossIn(losses, name);
    if (loss !== undefined) return <span class="badge bad">{loss}</span>;
    return proofs && <LastTime at={proofs.get(name)?.verifiedAt ?? null} />;
  };
  const heading = (name: Column, text: string) => (
    <th
      scope="col"
      class={name === 'partitionId' ? '' : 'number'}
      aria-sort={column === name ? (name === 'partitionId' ? 'ascending' : 'descending') : undefined}
    >
      <button type="button" class="sort" onClick={() => setColumn(name)}>
        {text}
      </button>
    </th>
  );
  return (
    <Card
      title="Partitions"
      aside={
        may.partition('administer', '') && (
          <button type="button" onClick={() => setIsCreating(true)}>
            Create
          </button>
        )
      }
    >
      <div class="form">
        <label>
          Search
          <input
            type="search"
            value={wanted}
            placeholder="partition name"
            onInput={({ currentTarget }) => setWanted(currentTarget.value)}
          />
        </label>
      </div>
      <FailureNote failure={failure} />
      <p role="status" class="hint">
        {found.length > SHOWN_MAX
          ? `The first ${SHOWN_MAX} of ${counted(found.length, 'partition')}`
          : counted(found.length, 'partition')}
        {isComplete || failure ? '' : ', still loading'}
      </p>
      {isComplete && partitions.length === 0 && <p>No partitions yet. The first write creates one.</p>}
      {found.length > 0 && (
        <div class="wide">
          <table>
            <thead>
              <tr>
                {heading('partitionId', 'Name')}
                {heading('records', 'Records')}
                {heading('bytes', 'Size')}
                {stored && heading('storedBytes', 'On disk')}
                <th scope="col">Replicas</th>
                <th scope="col">Last verified equal</th>
                <th scope="col">Last scrubbed</th>
              </tr>
            </thead>
            <tbody>
              {found
                .slice(0, SHOWN_MAX)
                .map(({ partitionId, records, bytes: size, storedBytes, primaries }) => (
                  <tr key={partitionId}>
                    <th scope="row">
                      <a href={`#/partitions/${partitionId}`}>{partitionId}</a>
                    </th>
                    <td class="number">{number(records)}</td>
                    <td class="number">{bytes(size)}</td>
                    {stored && <td class="number">{bytes(storedBytes)}</td>}
                    <td class="whole">{primaries.join(', ')}</td>
                    <td>{verified(partitionId)}</td>
                    <td>{proofs && <LastTime at={proofs.get(partitionId)?.scrubbedAt ?? null} />}</td>
                  </tr>
                ))}
            </tbody>
          </table>
        </div>
      )}
      {isCreating && (
        <PartitionForm
          onClose={() => {
            setIsCreating(false);
            setEpoch(epoch + 1);
          }}
        />
      )}
    </Card>
  );
}
