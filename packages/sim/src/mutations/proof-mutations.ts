/** Planted bugs that make the verified times or the healing history untrue. */
import type { Mutation } from './mutation.js';

export const PROOF_MUTATIONS: readonly Mutation[] = [
  {
    name: 'skipped-replica-verified',
    breaks: 'a partition counts as verified although the comparisons skip one of its replicas',
    change: { statement: 'const coversAll = true; if (!matched || !matched.nodes.includes(node)) return 0' },
    simulation: 'proof',
    invariants: ['I26'],
  },
  {
    name: 'duplicates-count-as-delivered',
    breaks: 'the history counts records that the replica already had',
    change: { find: 'result.added', replace: 'Infinity' },
    simulation: 'proof',
    invariants: ['I26'],
  },
];
