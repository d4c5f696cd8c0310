/** Planted bugs that make the healing history or the verified times untrue. */
import { foundBy, type Mutation } from './mutation.ts';

export const VERIFICATION_MUTATIONS: readonly Mutation[] = [
  ...foundBy({ simulation: 'proof', invariants: ['I26'] }, [
    {
      name: 'duplicates-count-as-delivered',
      breaks: 'the history counts records that the replica already had',
      change: { find: 'result.added', replace: 'Infinity' },
    },
    {
      name: 'verified-without-reports',
      breaks: 'a partition counts as verified whatever its replicas report',
      change: { value: 'askedMs' },
    },
  ]),
  {
    name: 'history-not-handed-back',
    breaks: 'the incidents that a node saw before it lost its disk are never verified',
    change: { statement: '' },
    script: 'an incident ends although the only node that saw it loses its disk',
    invariants: ['I26'],
  },
];
