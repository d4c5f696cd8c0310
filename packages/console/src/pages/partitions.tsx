/** The Partitions page: a searchable, sortable list. */
import { cursorPages } from '@mendlog/core';
import { useState } from 'preact/hooks';
import { api } from '../api.ts';
import { bytes, counted, number } from '../format-numbers-and-times.ts';
import { type Loss, lossIn } from '../losses.ts';
import { Button, Card, FailureNote, Input, LastTime, Table } from '../parts/basics.tsx';
import { PartitionForm } from '../parts/partition-form.tsx';
import { usePermissions } from '../permissions.ts';
import { useQuery } from '../search/use-query.ts';

type Column = 'partitionId' | 'records' | 'bytes' | 'storedBytes';

const PAGE = 1000;
const SHOWN_MAX = 200;

type FetchPage<Row> = (page: {
  limit: number;
  cursor: string | undefined;
}) => Promise<{ partitions: readonly Row[]; next?: string | undefined }>;

/** Loads a row for every partition, page by page, and again every `everyMs`. The result is a map by name. */
function useByName<Row extends { partitionId: string }>(
  fetchPage: FetchPage<Row> | undefined,
  everyMs: number,
) {
  const fetchAll = async (signal: AbortSignal, from: FetchPage<Row>) => {
    const all = new Map<string, Row>();
    for await (const page of cursorPages((cursor) => from({ limit: PAGE, cursor }))) {
      signal.throwIfAborted();
      for (const row of page.partitions) all.set(row.partitionId, row);
    }
    return all;
  };
  return useQuery(fetchPage && ((_, signal) => fetchAll(signal, fetchPage)), [], everyMs);
}

export function PartitionsPage({ losses }: { losses: readonly Loss[] }) {
  const may = usePermissions();
  const [wanted, setWanted] = useState('');
  const [column, setColumn] = useState<Column>('partitionId');
  const [isCreating, setIsCreating] = useState(false);
  const { value: partitions, failure } = useByName((page) => api.partitions.list.query(page), 2000);
  const { value: stored } = useByName(
    may.cluster('observe') ? (page) => api.cluster.disks.query(page) : undefined,
    5000,
  );
  const { value: times } = useByName((page) => api.proof.status.query({ ...page, order: 'name' }), 5000);
  const found = [...(partitions?.values() ?? [])]
    .map((totals) => ({ ...totals, storedBytes: stored?.get(totals.partitionId)?.storedBytes ?? 0 }))
    .filter(({ partitionId }) => partitionId.toLowerCase().includes(wanted.trim().toLowerCase()));
  found.sort((a, b) =>
    column === 'partitionId' ? (a.partitionId < b.partitionId ? -1 : 1) : b[column] - a[column],
  );
  const verified = (name: string) => {
    const loss = lossIn(losses, name, times?.get(name));
    if (loss !== undefined) return <span class="badge bad">{loss}</span>;
    return times && <LastTime at={times.get(name)?.verifiedAt ?? null} />;
  };
  const heading = (name: Column, text: string) => (
    <th
      scope="col"
      class={name === 'partitionId' ? '' : 'number'}
      aria-sort={column === name ? (name === 'partitionId' ? 'ascending' : 'descending') : undefined}
    >
      <Button label={text} kind="sort" onClick={() => setColumn(name)} />
    </th>
  );
  return (
    <Card
      title="Partitions"
      aside={
        may.somePartition('administer') && (
          <button type="button" onClick={() => setIsCreating(true)}>
            Create
          </button>
        )
      }
    >
      <div class="form">
        <Input label="Search" value={wanted} change={setWanted} />
      </div>
      <FailureNote failure={failure} />
      <p role="status" class="hint">
        {found.length > SHOWN_MAX && `The first ${SHOWN_MAX} of `}
        {partitions ? counted(found.length, 'partition') : !failure && 'Loading…'}
      </p>
      {partitions?.size === 0 && <p>No partitions yet. The first write creates one.</p>}
      {found.length > 0 && (
        <Table
          head={[
            heading('partitionId', 'Name'),
            heading('records', 'Records'),
            heading('bytes', 'Size'),
            stored && heading('storedBytes', 'On disk'),
            'Replicas',
            'Last verified equal',
            'Last scrubbed',
          ]}
        >
          {found.slice(0, SHOWN_MAX).map(({ partitionId, records, bytes: size, storedBytes, primaries }) => (
            <tr key={partitionId}>
              <th scope="row" class="names">
                <a href={`#/partitions/${partitionId}`}>{partitionId}</a>
              </th>
              <td class="number">{number(records)}</td>
              <td class="number">{bytes(size)}</td>
              {stored && <td class="number">{stored.has(partitionId) && bytes(storedBytes)}</td>}
              <td class="whole">{primaries.join(', ')}</td>
              <td>{verified(partitionId)}</td>
              <td>{times && <LastTime at={times.get(partitionId)?.scrubbedAt ?? null} />}</td>
            </tr>
          ))}
        </Table>
      )}
      {isCreating && <PartitionForm onClose={() => setIsCreating(false)} />}
    </Card>
  );
}
