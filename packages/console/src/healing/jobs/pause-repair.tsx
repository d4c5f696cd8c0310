/** The button that pauses or resumes Merkle repair in the whole cluster. */
import { api } from '../../api.ts';
import { Action } from '../../parts/basics.tsx';

export function PauseRepair({ isPaused, changed }: { isPaused: boolean; changed: () => void }) {
  const toggle = () => api().jobs[isPaused ? 'resume' : 'pause'].mutate({}).then(changed);
  return <Action label={isPaused ? 'Resume repair' : 'Pause repair'} run={toggle} />;
}
