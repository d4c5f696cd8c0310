/**
 * Has a majority of a register's acceptors (acceptor.ts) store a state. Where two replicas are a majority, the owner
 * goes first, so that a peer which accepts knows that the batch is decided:
 *
 *   owner: flush the state --> each peer: flush the state and the records --> answer
 *                                          '--> owner: flush the records
 *
 * With more replicas, or if the owner's disk is slow, all accept at once, and the caller then publishes the records.
 *
 * Invariant: votes count together only within one era, in which no store is replaced and the members stay the same.
 */
import {
  encodeFrame,
  frameVersion,
  type HintBatch,
  LIMITS,
  MendlogError,
  type PackedGroup,
  toMendlogError,
  VERSION_BYTES,
} from '@mendlog/core';
import { type BatchState, ballotsOf, encodeBatchState } from '@mendlog/core/extensions';
import { consecutiveVersions, majorityOf, tooFewReplicas } from '@mendlog/core/quorum';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { tasksOf } from '@mendlog/transport/tasks';
import { InFlight } from '../../common/in-flight.ts';
import { isReplaced } from '../../quorum/compare-and-set-register.ts';
import type { CountedWrites, Uses } from '../../replica/extension-host.ts';
import type { PinnedHeads } from './pinned-snapshots.ts';
import type { SerialBallot } from './serial-registers.ts';
import { type Answer, inDoubt, untilQuorum, VoteCalls, type VoteParts } from './votes.ts';

interface ProposerParts
  extends VoteParts,
    Uses<'incarnation' | 'catalog' | 'clocks' | 'placement' | 'recovery' | 'quorumWrites' | 'hints'> {
  readonly pins: PinnedHeads;
}

export interface Decided {
  /** Whether a majority has the records. */
  readonly isPublished: boolean;
  /** Resolves soon, to whether this node has them. Undefined if it has not tried to store them. */
  readonly isStoredHere?: Promise<boolean> | undefined;
}

interface Proposal {
  readonly ballot: SerialBallot;
  readonly state: PackedGroup;
  /** The records that acceptors may store with the state. */
  readonly runs: readonly PackedGroup[];
}

/** How long a step waits for one disk, before it goes on in a way that needs only a majority. */
const SLOW_MS = 100;
const ERAS_MAX = 5;

export class Proposer {
  readonly #parts: ProposerParts;
  readonly #votes: VoteCalls;
  readonly #records = new SharedCalls<readonly PackedGroup[], Answer>({ loadOf });
  readonly #hints = new SharedCalls<HintBatch['groups'], true, string>({
    loadOf: (groups) =>
      groups.reduce((sum, { versions }) => sum + versions.length / VERSION_BYTES, 0) / LIMITS.batchRecordsMax,
  });
  readonly #unanswered = new InFlight();
  #era = 0;

  constructor(parts: ProposerParts) {
    this.#parts = parts;
    this.#votes = new VoteCalls(parts);
    parts.peers.view.onChange(() => this.#era++);
    // @mutation lost-vote-counts
    parts.recovery.onStoreReplaced(() => this.#era++);
  }

  get era(): number {
    return this.#era;
  }

  /**
   * Resolves once the state is decided. With `publishes`, its records may be stored too. Rejects with WRITE_TIMEOUT if a
   * replica may have the state.
   */
  async decide(
    partition: string,
    ballot: SerialBallot,
    state: BatchState,
    { publishes = false } = {},
  ): Promise<Decided> {
    const { peers, pins, clocks, quorumWrites, incarnation: origin } = this.#parts;
    // @mutation mixed-cluster-ignored
    if (!peers.areAllUpgraded) return await decideBesidePreviousRelease(ballot, state);
    const [home, runs] = [ballotsOf(partition), publishes ? state.runs : []];
    for (const run of runs) await pins.keepReplaced(run);
    ballot.store.counter = quorumWrites.coordinator.reserve(home, ballot.store.counter);
    const version = { counter: ballot.store.counter, origin };
    const frame = encodeFrame({
      version,
      timeMs: clocks.stampMs(),
      key: ballot.key,
      value: encodeBatchState(state),
    });
    const proposal = {
      ballot,
      state: { partition: home, bytes: frame, ends: Uint32Array.of(frame.length) },
      runs,
    };
    for (let eras = 1; ; eras++) {
      const era = this.#era;
      const outcome = await this.#propose(proposal);
      const failure = outcome instanceof MendlogError ? outcome : undefined;
      if (era !== this.#era && eras < ERAS_MAX) continue;
      if (era !== this.#era || (failure && eras > 1)) throw inDoubt(failure);
      if (outcome instanceof MendlogError) throw outcome;
      return outcome;
    }
  }

  /** Resolves when the slower replicas have answered too, or have a hint. */
  close(): Promise<void> {
    return this.#unanswered.settled();
  }

  async #propose({ ballot, state, runs }: Proposal): Promise<Decided | MendlogError> {
    const { runtime, store, peers, placement, writeTimeoutMs } = this.#parts;
    const [{ self }, era, startedMs] = [peers, this.#era, runtime.now()];
    const replicas = placement.replicaSet(state.partition);
    const needed = majorityOf(replicas);
    const alive = replicas.filter((node) => peers.isAlive(node));
    if (alive.length < needed) return tooFewReplicas(peers, replicas, needed);
    const fit = alive.filter((node) => !this.#votes.isBehind(node));
    const offer = { state, ballot: ballot.version, replicas: placement.replicasCounted(state.partition) };
    const here = { epoch: peers.view.epoch, storeId: store.storeId };
    const answers = new Map<string, Promise<Answer>>();
    const isReplica = replicas.includes(self);
    const isAlone = isReplica && runs.length > 0 && needed === 1;
    if (isReplica) answers.set(self, this.#votes.ask(self, offer, { ...here, isLast: isAlone }));
    let isFirst = isReplica && runs.length > 0 && needed === 2;
    // @mutation peers-before-owner
    if (isFirst) {
      const failure = await untilQuorum(runtime, answers, { needed: 1, timeoutMs: SLOW_MS });
      if (failure !== undefined && isReplaced(failure)) return failure;
      isFirst = failure === undefined;
    }
    for (const node of fit.length >= needed ? fit : alive)
      if (node !== self) answers.set(node, this.#votes.ask(node, offer, { ...here, isLast: isFirst }));
    const failure = await untilQuorum(runtime, answers, { needed, timeoutMs: writeTimeoutMs });
    if (failure !== undefined || era !== this.#era) return failure ?? inDoubt();
    if (isFirst) answers.set(self, this.#storeHere(runs, here.epoch));
    if (isReplica) this.#hintWhereMissing(answers, state, isFirst ? runs : []);
    if (!isFirst && !isAlone) return { isPublished: false };
    const copies = { timeoutMs: SLOW_MS, only: 'published' } as const;
    const own = new Map([[self, answers.get(self) as Promise<Answer>]]);
    const isStoredHere = untilQuorum(runtime, own, { ...copies, needed: 1 }).then((error) => !error);
    // @mutation answer-after-one-peer
    const isPublished = !(await untilQuorum(runtime, answers, { ...copies, needed }));
    if (isPublished) this.#parts.quorumWrites.count([countOf(runs)], startedMs);
    return { isPublished, isStoredHere };
  }

  #storeHere(runs: readonly PackedGroup[], epoch: number): Promise<Answer> {
    const { peers, catalog } = this.#parts;
    const store = async (all: readonly (readonly PackedGroup[])[]): Promise<Answer[]> => {
      const { trimmed, fenced, purged } = await peers.view.within(epoch, () =>
        catalog.writes.apply(all.flat(), []),
      );
      const passed = new Set([...trimmed, ...fenced, ...purged].map(({ partition }) => partition));
      return all.map((some) =>
        some.some(({ partition }) => passed.has(partition)) ? 'accepted' : 'published',
      );
    };
    return this.#records.submit(epoch, runs, store).catch(toMendlogError);
  }

  #hintWhereMissing(
    answers: ReadonlyMap<string, Promise<Answer>>,
    state: PackedGroup,
    runs: readonly PackedGroup[],
  ): void {
    const { runtime, peers, placement, hints, clocks } = this.#parts;
    const keep = async (all: readonly HintBatch['groups'][], target: string): Promise<true[]> => {
      await hints.keep({
        target,
        groups: all.flat(),
        createdAtMs: clocks.stampMs(),
        attempts: 0,
        nextAttemptAtMs: 0,
      });
      return all.map(() => true);
    };
    const follow = async (node: string): Promise<void> => {
      if ((await answers.get(node)) === (runs.length > 0 ? 'published' : 'accepted')) return;
      await this.#hints.submit(node, [state, ...runs].map(versionsOf), keep);
    };
    for (const node of placement.replicaSet(state.partition))
      if (node !== peers.self) tasksOf(runtime).watch('serial-writes', this.#unanswered.track(follow(node)));
  }
}

/** Nodes of ff76e69 check no ballot, and take over without promises. So the state is put, and then the ballot is read. */
async function decideBesidePreviousRelease(ballot: SerialBallot, state: BatchState): Promise<Decided> {
  // @mutation confirm-before-propose
  await ballot.propose(state);
  // @mutation batch-not-confirmed
  await ballot.confirm().catch((thrown: unknown) => Promise.reject(inDoubt(toMendlogError(thrown))));
  return { isPublished: false };
}

function countOf(runs: readonly PackedGroup[]): CountedWrites {
  const records = runs.reduce((sum, { ends }) => sum + ends.length, 0);
  const bytes = runs.reduce((sum, run) => sum + run.bytes.length, 0);
  return { result: 'acknowledged', level: 'QUORUM', groups: runs.length, records, bytes };
}

function loadOf(runs: readonly PackedGroup[]): number {
  const { bytes, records } = countOf(runs);
  return Math.max(bytes / LIMITS.batchBytesTarget, records / LIMITS.batchRecordsMax);
}

function versionsOf({ partition, bytes, ends }: PackedGroup): HintBatch['groups'][number] {
  const { counter, origin } = frameVersion(bytes.subarray(0, ends[0]));
  return { partition, versions: consecutiveVersions(counter, ends.length, origin) };
}
