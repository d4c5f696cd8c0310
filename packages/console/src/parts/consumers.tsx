/** The consumers of a partition, with their lag. It shows nothing if there are none. */
import { api } from '../api.ts';
import { number } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Card, FailureNote, Table } from './basics.tsx';

export function Consumers({ partition }: { partition: string }) {
  const list = () => api.consumers.list.query({ partitionId: partition, limit: 1000 });
  const { value, failure } = useLive(list, 5000, partition);
  if (value === undefined || value.consumers.length === 0) return null;
  return (
    <Card title="Consumers">
      <FailureNote failure={failure} />
      <Table head={['Name', 'State', { numbers: 'Lag' }]}>
        {value.consumers.map(({ name, isActive, lag }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{isActive ? 'active' : 'stopped'}</td>
            <td class="number">{lag === undefined ? 'unknown' : number(lag)}</td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
