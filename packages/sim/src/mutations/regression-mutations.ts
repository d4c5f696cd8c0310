/** Planted bugs that undo the fixes of faults which random runs have found. */
import type { Mutation } from './mutation.ts';

export const REGRESSION_MUTATIONS: readonly Mutation[] = [
  {
    name: 'silent-node-not-announced',
    breaks: 'a node does not tell its clients that a peer has stopped responding',
    change: { value: 'notice.aside !== aside' },
    script: 'a client learns of a frozen node to which it has sent nothing',
    invariants: ['I24'],
  },
  {
    name: 'silent-node-report-ignored',
    breaks: 'a client sends a put to a node that another node has reported as silent',
    change: { condition: 'false' },
    script: 'a client learns of a frozen node to which it has sent nothing',
    invariants: ['I24'],
  },
  {
    name: 'stuck-put-holds-up-writes',
    breaks:
      'all writes to a node wait for a put that it forwarded, once the head limit of that put is outdated',
    change: { condition: 'false' },
    script: 'appends overtake a forwarded put whose head limit is outdated',
    invariants: ['I24'],
  },
  {
    name: 'put-waits-for-silent-peer',
    breaks:
      'a put waits for an earlier one of its key until the forwarding node declares the coordinator down',
    change: { condition: 'false' },
    script: 'a put gives up an earlier one that was forwarded to a silent node',
    invariants: ['I24'],
  },
  {
    name: 'puts-of-a-key-overlap',
    breaks: 'a client sends a put while an earlier one of its key is in flight to the same node',
    change: { condition: 'true' },
    script: 'the puts of a key keep their order if a node serves them out of order',
    invariants: ['I32'],
  },
  {
    name: 'split-puts-of-a-key-overlap',
    breaks: 'a client sends the puts of one key in several requests at once, if appends come between them',
    change: { value: 'request' },
    script: 'an append between two puts of a key keeps its place, and leaves a frozen node',
    invariants: ['I32'],
  },
  {
    name: 'cut-off-read-not-repeated',
    breaks: 'a read fails with the node that was cut off, although the others have a quorum',
    change: { value: 'false' },
    script: 'a read is repeated if its node is cut off meanwhile',
    invariants: ['I24'],
  },
  {
    name: 'keyed-append-left-with-caller',
    breaks:
      'an interrupted append with an idempotency key is never completed for a caller with a short timeout',
    change: { statement: '$& if (caller.isCancelled) throw requestAbandoned()' },
    script: 'a client with a short timeout completes an append that another left unfinished',
    invariants: ['I16'],
  },
  {
    name: 'needed-lost-node-removed',
    breaks: 'the removal of a lost node begins although an interrupted partition change needs that node',
    change: { condition: 'false' },
    script: 'a lost node is not removed while a partition change needs it',
    invariants: ['I16'],
  },
];
