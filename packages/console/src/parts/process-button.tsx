/** Kills or starts a node of the demo or of `mendlog dev`. */
import { api } from '../api.ts';
import { usePermissions } from '../permissions.ts';
import { Action } from './basics.tsx';

export function ProcessButton({
  node,
  isRunning,
  changed,
}: {
  node: string;
  isRunning: boolean;
  changed: () => void;
}) {
  const mayKill = usePermissions().cluster('operate');
  const run = () => api.processes[isRunning ? 'kill' : 'start'].mutate({ node }).then(changed);
  if (!isRunning) return <Action label={`Start ${node}`} run={run} />;
  return mayKill ? <Action label={`Kill ${node}`} kind="danger" run={run} /> : null;
}
