/** Says why a token can do less than usual while the server cannot reach a majority of the nodes. */
import { NO_MAJORITY } from '../failure.ts';
import { usePermissions } from '../permissions.ts';

export function NoMajority({ page }: { page: string }) {
  const may = usePermissions();
  if (may.isConfirmed) return null;
  const isObserver = may.cluster('observe');
  return (
    <p class="note" role="status">
      <strong>{NO_MAJORITY}</strong>{' '}
      {isObserver
        ? 'You can watch the cluster, but not control its repair or use its records and tokens.'
        : 'It shows nothing to this token, not even from one replica.'}{' '}
      Once enough nodes have been started, the console works again without a reload.{' '}
      {isObserver && page !== 'cluster' && <a href="#/cluster">See which nodes are down.</a>}
    </p>
  );
}
