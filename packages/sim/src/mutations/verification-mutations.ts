/** Planted bugs that hide a difference, or make the healing history or the verified times untrue. */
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
  ...foundBy(
    {
      script: 'a partition that a replica lacks is found after all nodes have restarted',
      invariants: ['I2'],
    },
    [
      {
        name: 'new-view-not-compared',
        breaks: 'the divergence detector compares only what changes after a node has returned',
        change: { value: '[]' },
      },
      {
        name: 'one-sided-partitions-overlooked',
        breaks: 'a sketch does not find the partitions that the peer lacks altogether',
        change: { value: '[]' },
      },
    ],
  ),
  {
    name: 'history-not-handed-back',
    breaks: 'the incidents that a node saw before it lost its disk are never verified',
    change: { statement: '' },
    script: 'an incident ends although the only node that saw it loses its disk',
    invariants: ['I26'],
  },
];
