/** Planted bugs that give one idempotency key two records or two versions. */
import { foundBy, type Mutation } from './mutation.ts';
import { twoCoordinators } from './needs.ts';

const FINDER = { simulation: 'idempotency', invariants: ['I25'] } as const;

export const IDEMPOTENCY_MUTATIONS: readonly Mutation[] = foundBy(FINDER, [
  {
    name: 'ballot-forgets-state',
    breaks: 'a node takes over an idempotency key without reading its state',
    change: { value: 'undefined' },
  },
  {
    name: 'replaced-ballot-continues',
    breaks: 'a node goes on with an idempotency key that another has taken over',
    change: { condition: 'false' },
    needs: twoCoordinators,
  },
  {
    name: 'attempt-not-registered',
    breaks: 'a record is sent before its idempotency key knows of it',
    change: { statement: '' },
  },
  {
    name: 'attempt-in-doubt-withdrawn',
    breaks: 'an idempotency key forgets an attempt that may be stored',
    change: { condition: 'true' },
  },
  {
    name: 'batch-not-registered',
    breaks: 'the records of a batch are sent before the register of its partition has their keys',
    change: { statement: '' },
  },
  {
    name: 'last-batch-forgotten',
    breaks: 'a takeover treats the keys of an unfinished batch as unused',
    change: { value: '[]' },
  },
  {
    name: 'batch-result-not-confirmed',
    breaks: 'a batch is acknowledged although another node may have begun to repeat its appends',
    change: { statement: '' },
    script: 'a batch of idempotency keys is not acknowledged after another node has repeated its append',
  },
  {
    name: 'key-ballot-ignores-batches',
    breaks: "a key gets a ballot of its own although another node's batch has it",
    change: { statement: '' },
    script: "an idempotency key gets no ballot of its own while another node's batch has it",
  },
  {
    name: 'result-not-registered',
    breaks: 'an append is acknowledged before its idempotency key has the result',
    change: { statement: 'void ballot.set(stored).catch(() => {});' },
    script: 'an append is acknowledged only once its idempotency key has the result',
  },
  {
    name: 'keyed-attempt-not-counted',
    breaks: 'two calls with one idempotency key send the same attempt',
    change: { value: 'last' },
    script: 'a late first attempt with an idempotency key does not replace the acknowledged record',
  },
]);
