/** Kills or starts a node of the demo or of `mendlog dev`. */
import { api } from '../api.ts';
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
  const change = async () => {
    const { kill, start } = api().processes;
    await (isRunning ? kill : start).mutate({ node });
    changed();
  };
  return (
    <Action
      label={isRunning ? `Kill ${node}` : `Start ${node}`}
      kind={isRunning ? 'danger' : 'plain'}
      run={change}
    />
  );
}
