/** Shows a membership change in progress, and the nodes that wait to be added. */
import { api } from '../api.ts';
import { bytes, listed } from '../format-numbers-and-times.ts';
import { useLive } from '../live.ts';
import { Card } from './basics.tsx';

export function Move() {
  const { value } = useLive(() => api.membership.status.query(), 2000);
  const { nodes = [], change } = value ?? {};
  const changing = nodes.filter(({ role }) => role !== 'member');
  if (change === undefined && changing.length === 0) return null;
  return (
    <Card title="Membership">
      {change && (
        <p>
          A change is in phase {change.phase}: {bytes(change.copiedBytes)} of about {bytes(change.bytes)}{' '}
          copied{change.waitsFor.length > 0 && `, waiting for ${listed(change.waitsFor)}`}.
        </p>
      )}
      {changing.map(({ id, role, problem }) => (
        <p key={id}>
          {id} is {role === 'waiting' ? 'waiting to be added' : role}
          {problem && ` (${problem})`}.
        </p>
      ))}
    </Card>
  );
}
