/** The consumers of a partition, with their lag and what they have missed. It shows nothing if there are none. */
import type { Consumer } from '../api.ts';
import { counted, number } from '../format-numbers-and-times.ts';
import type { Live } from '../live.ts';
import { Card, FailureNote, Table } from './basics.tsx';

export function Consumers({ value: consumers = [], failure }: Live<readonly Consumer[]>) {
  if (consumers.length === 0) return null;
  const overtaken = consumers.filter(({ missed }) => missed);
  return (
    <Card title="Consumers">
      <FailureNote failure={failure} />
      <Table head={['Name', 'State', { numbers: 'Lag' }]}>
        {consumers.map(({ name, isActive, lag, missed }) => (
          <tr key={name}>
            <th scope="row" class="names">
              {name}
            </th>
            <td>
              {isActive ? 'active' : 'stopped'}{' '}
              {missed && <span class="badge bad">missed up to {counted(missed, 'record')}</span>}
            </td>
            <td class="number">{lag === undefined ? 'unknown' : number(lag)}</td>
          </tr>
        ))}
      </Table>
      {overtaken.length > 0 && (
        <>
          <p>Retention or a trim removed records before they were handled. To continue after the gap:</p>
          <pre>
            {overtaken.map(
              ({ partitionId, name }) => `mendlog consumers reset ${partitionId} ${name} --to start\n`,
            )}
          </pre>
        </>
      )}
    </Card>
  );
}
