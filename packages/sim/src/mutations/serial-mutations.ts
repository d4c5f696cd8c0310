/** Planted bugs in the owner of a serial partition, and in the client of conditional writes. */
import { foundBy, type Mutation } from './mutation.ts';
import { twoCoordinators, wrongClocks } from './needs.ts';

const RESTAMPED = `await (async (old) => {
  const head = await ports.readHead(partition);
  const input = { head, origin: ports.origin, timeMs: ports.stampMs(), records: new Map() };
  const batch = new BatchEvaluation(input);
  for (const write of old.runs) batch.judge({ write, caller: {}, keys: Array.from(write.ends, () => undefined) });
  return { ...batch.finish(), keys: old.keys, origins: old.origins };
})($&)`;

const LOST_REPLY =
  'a modify whose reply is lost finds its write at the next owner, although the key has changed';

const BUGS: readonly Mutation[] = [
  {
    name: 'replica-ignores-ballot',
    breaks: 'a replica accepts a state although it has a later ballot',
    change: { condition: 'false' },
    invariants: ['I33', 'I34'],
    script: 'a proposal that arrives after a takeover never reaches the partition',
  },
  {
    name: 'takeover-without-promises',
    breaks: 'a takeover reads the states from any majority',
    change: { value: 'undefined' },
    invariants: ['I33', 'I34'],
    script: 'a takeover reads the states only of replicas that have its ballot',
  },
  {
    name: 'promise-without-ballot',
    breaks: 'a replica reports its states although it lacks the ballot',
    change: { condition: 'false' },
    invariants: ['I33', 'I34'],
    script: 'a takeover reads the states only of replicas that have its ballot',
  },
  {
    name: 'promise-before-flush',
    breaks: 'a replica reports its states while it is flushing one',
    change: { statement: '' },
    invariants: ['I33', 'I34'],
    script: 'a replica reports its states only once those that it has accepted are flushed',
  },
  {
    name: 'peers-before-owner',
    breaks: "peers count on the owner's state before that is flushed",
    change: { condition: 'false' },
    invariants: ['I33', 'I34'],
    script: 'a peer stores no records for an owner that has not flushed its state',
  },
  {
    name: 'lost-owner-counts',
    breaks: "a peer counts on the owner's state although that store is replaced",
    change: { value: 'first && (() => {})' },
    invariants: ['I33', 'I34'],
    script: 'a peer stores no records for an owner whose disk is lost',
  },
  {
    name: 'recovery-before-flush',
    breaks: 'a new store recovers while a peer flushes a batch that counts on the old one',
    change: { statement: '' },
    invariants: ['I33', 'I34'],
    script: 'an owner whose disk is lost waits for a peer that is flushing its batch',
  },
  {
    name: 'recovering-replica-accepts',
    breaks: 'a new store accepts states before it has recovered its ballots',
    change: { condition: 'false' },
    invariants: ['I33', 'I34'],
    script: 'a replica that has lost a ballot with its disk accepts nothing',
  },
  {
    name: 'lost-vote-counts',
    breaks: 'an owner counts the vote of a store that has been replaced',
    change: { statement: '' },
    invariants: ['I1'],
    script: 'the vote of a disk that is lost meanwhile does not count',
  },
  {
    name: 'answer-after-one-peer',
    breaks: 'an owner acknowledges a batch as soon as one peer has its records',
    change: { value: 'true' },
    invariants: ['I35'],
  },
  {
    name: 'removable-record-read-locally',
    breaks: 'an owner trusts its own records from before its ballot',
    change: { value: 'true' },
    invariants: ['I33'],
    script: 'an owner reads at a quorum the keys that others have written',
  },
  {
    name: 'missed-batch-read-locally',
    breaks: 'an owner trusts its own records although it has missed a batch',
    change: { value: 'true' },
    invariants: ['I33'],
    script: 'an owner reads at a quorum after it has missed its own batch',
  },
  {
    name: 'trim-without-owner',
    breaks: 'a trim removes records that the owner reads locally, and does not tell it',
    change: { value: 'recorded' },
    invariants: ['I33'],
    script: 'an owner finds no key that a trim has removed without it',
  },
  {
    name: 'mixed-cluster-ignored',
    breaks: 'an owner asks nodes of the previous release to check its ballot',
    change: { condition: 'false' },
    invariants: ['I16'],
    script: 'beside the previous release, an owner confirms its ballot after it has proposed',
  },
  {
    name: 'batch-not-confirmed',
    breaks: 'beside the previous release, an owner publishes a batch without reading the ballot',
    change: { statement: '' },
    invariants: ['I33', 'I34'],
    script: 'beside the previous release, an owner confirms its ballot after it has proposed',
  },
  {
    name: 'confirm-before-propose',
    breaks: 'beside the previous release, an owner reads the ballot before it proposes',
    change: {
      statement: '{ await ballot.confirm(); await ballot.propose(state); return { isPublished: false }; }',
    },
    invariants: ['I33', 'I34'],
    script: 'beside the previous release, an owner confirms its ballot after it has proposed',
  },
  {
    name: 'publish-while-deciding',
    breaks: 'an owner stores records while their batch is being decided',
    change: { value: '(await Promise.all([this.#decide(state), this.#publishRecords(state)]))[0]' },
    invariants: ['I33', 'I34'],
    script: 'a proposal that arrives after a takeover never reaches the partition',
  },
  {
    name: 'ballot-survives-error',
    breaks: 'an owner keeps its ballot after a step has failed',
    change: { statement: 'if (isReplaced(error)) $&' },
    invariants: ['I6', 'I33', 'I34'],
    script: 'no write, trim or head passes a batch that only one replica has',
  },
  {
    name: 'takeover-drops-batch',
    breaks: 'a takeover does not publish the batch that it finds',
    change: { value: 'emptyBatch(0)' },
    invariants: ['I34', 'I35'],
    script: 'no write, trim or head passes a batch that only one replica has',
  },
  {
    name: 'takeover-drops-keys',
    breaks: 'a takeover publishes records without their idempotency keys',
    change: { statement: '' },
    invariants: ['I34'],
    script: 'a takeover completes a batch with its idempotency keys',
  },
  {
    name: 'takeover-skips-deciding',
    breaks: 'a takeover publishes the batch that it finds without deciding it again',
    change: { statement: '' },
    invariants: ['I34', 'I35', 'I36'],
    script: 'writes that a head has settled never appear',
  },
  {
    name: 'takeover-restamps',
    breaks: 'a takeover gives the batch that it finds new versions',
    change: { value: RESTAMPED },
    invariants: ['I34'],
    needs: twoCoordinators,
  },
  {
    name: 'blind-within-batch',
    breaks: 'a condition is judged without the earlier writes of its batch',
    change: { condition: 'false' },
    invariants: ['I33'],
  },
  {
    name: 'expired-request-runs',
    breaks: 'an owner judges a request after its timeout',
    change: { condition: 'false' },
    invariants: ['I36'],
    script: 'writes that a head has settled never appear',
  },
  {
    name: 'first-attempt-not-looked-up',
    breaks: 'an owner looks up the append keys of retries only',
    change: { find: 'key?.isAppend', replace: 'key?.isAppend && key.attempt > 0' },
    invariants: ['I34'],
    script: 'a first attempt that arrives after its retry is not appended again',
  },
  {
    name: 'answer-before-publish',
    breaks: 'an owner acknowledges a batch as soon as it is decided',
    change: {
      statement: 'Promise.all([this.#publishRecords(state), this.#usedKeys.publish(state)]).catch(() => {})',
    },
    invariants: ['I35'],
    script: 'no write, trim or head passes a batch that only one replica has',
  },
  {
    name: 'answer-without-check',
    breaks: 'an owner answers a batch without writes, and does not read the ballot',
    change: { statement: '' },
    invariants: ['I34'],
    script: 'a replaced owner reports neither its old head nor that its proposal was refused',
  },
  {
    name: 'replaced-means-refused',
    breaks:
      'an owner that was replaced after its proposal judges the writes again, although they were adopted',
    change: { value: 'false' },
    invariants: ['I34', 'I36'],
    script: 'a replaced owner reports neither its old head nor that its proposal was refused',
  },
  {
    name: 'proposal-taken-as-adopted',
    breaks: 'an owner that was replaced after its proposal acknowledges it without looking',
    change: { value: 'true' },
    invariants: ['I33', 'I34', 'I35'],
    script: 'a proposal that arrives after a takeover never reaches the partition',
  },
  {
    name: 'outcome-needs-ballot',
    breaks: 'a replaced owner learns the outcome of its proposal only by winning a ballot',
    change: { condition: 'false' },
    invariants: ['I32'],
    script: 'an owner that shuts down learns the outcome of its proposal from a busy successor',
  },
  {
    name: 'cleanup-deletes-own-state',
    breaks: 'an idle owner deletes the highest state of its register',
    change: { find: 'this.#ballot.key', replace: 'this.#partition + "/"' },
    invariants: ['I34', 'I35', 'I36'],
    script: 'a proposal that arrives after a clean-up stays hidden',
  },
  {
    name: 'watermark-passes-head',
    breaks: 'a trim or fence passes the published head',
    change: { value: 'counter' },
    invariants: ['I16', 'I34', 'I35'],
    script: 'no write, trim or head passes a batch that only one replica has',
  },
  {
    name: 'replaced-write-not-spread',
    breaks: 'a write at ALL is acknowledged although a replica has neither it nor the write that replaced it',
    change: { value: '(keys = [], frames)' },
    invariants: ['I1'],
    script: 'a write at ALL that its batch replaces still needs every replica',
  },
  ...foundBy({ script: LOST_REPLY, invariants: ['I41'] }, [
    {
      name: 'modify-not-repeated',
      breaks: 'modify() gives up after a lost reply',
      change: { value: 'await write(put)' },
    },
    {
      name: 'slot-not-read',
      breaks: 'a new owner does not know which writes of modify() are stored',
      change: { value: '[undefined, known]' },
    },
    {
      name: 'slots-not-carried',
      breaks: "the register's state leaves out the keys of modify() that are not yet published",
      change: { value: '{ ...state, keys }' },
    },
    {
      name: 'slots-not-flushed',
      breaks: 'an idle owner forgets the keys of modify() that its register has carried',
      change: { statement: '' },
    },
  ]),
  {
    name: 'register-in-use-removed',
    breaks: 'the register of a partition that has records is removed',
    change: { find: 'ballot.head >', replace: '0 >' },
    invariants: ['I41'],
    script: 'a refused creation leaves the register and the idempotency keys',
  },
  {
    name: 'retired-proposal-adopted',
    breaks: 'a takeover adopts the proposal of a ballot from before the removal of the register',
    change: { value: 'frame' },
    invariants: ['I34', 'I35'],
    script: 'a proposal that arrives after a drop has removed the register stays hidden',
  },
  {
    name: 'removed-register-moved-again',
    breaks: 'a takeover after a drop goes back to what is left in the shared partition',
    change: { condition: 'false' },
    invariants: ['I34', 'I35'],
    script: 'a drop just after an upgrade does not bring back the shared register',
  },
  {
    name: 'shared-register-ignored',
    breaks: 'the first takeover after an upgrade starts with an empty register',
    change: { condition: 'true' },
    invariants: ['I34', 'I35'],
    script: 'a register that moves keeps the batch that is not yet published',
  },
  {
    name: 'restored-proposal-published',
    breaks: 'a takeover after a restore publishes a proposal beside the batch that has replaced it',
    change: { value: 'false' },
    invariants: ['I35'],
    script: 'a restore decides a proposal that was replaced, unless a backup has its successor',
  },
  {
    name: 'published-over-gap',
    breaks: 'a takeover publishes a batch although the records before it are lost',
    change: { condition: 'false' },
    invariants: ['I35'],
    script: 'a restored register that is ahead of the records publishes nothing',
  },
  {
    name: 'hole-not-reported',
    breaks: 'a restore of all nodes leaves a hole, and no loss is reported',
    change: { condition: 'false' },
    invariants: ['I35'],
    script: 'a hole that a restore of all nodes leaves is reported',
  },
  {
    name: 'key-of-lost-write-honoured',
    breaks: 'a repeat is acknowledged although a restore has undone its write',
    change: { condition: 'false' },
    invariants: ['I34'],
    script: 'a restored idempotency key counts only if its write has survived',
  },
  ...foundBy({ simulation: 'retention', invariants: ['I43'] }, [
    {
      name: 'keys-expire-at-trim',
      breaks: 'a key is found until retention trims it',
      change: { condition: 'true' },
    },
    {
      name: 'keys-expire-by-own-clock',
      breaks: 'a node with a wrong clock lets keys expire early or late',
      change: { value: 'clocks.commonMs() - (clocks.correctionMs ?? 0) - maxAgeMs' },
      needs: wrongClocks,
    },
  ]),
  {
    name: 'conflict-hides-late-send',
    breaks: 'a client reports a conflict while an earlier send of the write can still be stored',
    change: { condition: 'true' },
    invariants: ['I36'],
    script: 'a write that got a conflict is not stored by its delayed first send',
  },
  {
    name: 'conditional-write-unbounded',
    breaks: 'a conditional or atomic write has neither a floor nor a head limit',
    change: { find: '=> hasPutKeys', replace: '=> hasPutKeys && !runs[0].atomic' },
    invariants: ['I27'],
    script: 'an abandoned write does not replace the next one, whether either is plain or atomic',
  },
];

export const SERIAL_MUTATIONS: readonly Mutation[] = BUGS.map((bug) => ({ simulation: 'serial', ...bug }));
