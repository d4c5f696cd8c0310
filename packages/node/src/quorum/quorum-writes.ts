/** Writes to a quorum. Core's WriteCoordinator decides, and this file does its I/O: peers, the local store and timers. */

import {
  type ApplyResult,
  type HintBatch,
  MendlogError,
  type PackedGroup,
  toMendlogError,
  viewOrEncodePacked,
} from '@mendlog/core';
import {
  AppendDeduplication,
  headInRefusal,
  isRepeatableWrite,
  levelText,
  WriteCoordinator,
  type WriteLevel,
  type WriteOptions,
  type WriteOutcome,
  type WritePorts,
} from '@mendlog/core/quorum';
import type { Timer } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import type { Clocks } from '../peers/clock-skew.ts';
import type { CommonParts } from '../peers/common-parts.ts';
import type { Peers } from '../peers/peer-heartbeats.ts';
import type { Placement } from '../peers/replica-set-cache.ts';
import type { CountedWrites, ReplicationMetrics } from '../ports/metrics.ts';
import type { Acknowledgement } from '../protocol/heartbeat-messages.ts';
import type { LevelOf } from '../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller, timeLeftMs } from '../protocol/request-caller.ts';
import { adoptTrim } from '../repair/anti-entropy/adopt-trim.ts';
import type { HealingPacer } from '../repair/copying/healing-pacer.ts';
import type { HintedHandoff } from '../repair/hints/hinted-handoff.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import type { RollbackDetector } from '../repair/recovery/rollback-detector.ts';
import type { KeyReads } from './key-reads.ts';
import { replicaPorts } from './replica-ports.ts';
import type { TracedWork } from './traced-work.ts';

export interface QuorumWritesOptions
  extends CommonParts<'runtime' | 'store' | 'log' | 'incarnation' | 'writeTimeoutMs'> {
  /** Stores the writes coordinated by this node. */
  readonly placedWrites: {
    apply(groups: readonly PackedGroup[], hints: readonly HintBatch[]): Promise<ApplyResult>;
  };
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'fitness' | 'connectionTo' | 'view'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'replicasCounted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn'>;
  readonly hints: Pick<HintedHandoff, 'keep' | 'counts'>;
  readonly clocks: Pick<Clocks, 'stampMs'>;
  readonly metrics: Pick<ReplicationMetrics, 'wrote'>;
  readonly pacer: Pick<HealingPacer, 'noteCall'>;
  /** Looks up the earlier attempts of retried appends. */
  readonly keyReads: { readonly coordinator: Pick<KeyReads['coordinator'], 'submit'> };
  readonly levelOf: LevelOf;
  /** Schedules a comparison of these partitions' replicas. */
  readonly mayDiffer: (partitions: readonly string[]) => void;
  readonly traced: TracedWork;
  /** Is told the store position that a peer acknowledges, which later reveals if its store is rolled back. */
  readonly rollback: Pick<RollbackDetector, 'advance'>;
}

/** The time after which a group commit is slow: its counter round asks all replicas, and the next commit may begin. */
const SLOW_MS = 100;
/** How long a node reads its backlog of messages after a pause, before it assigns versions again. */
const RESUME_MS = 20;

/** A replica's response to a write: its result, its failure, or undefined if it refused a fast-path write. */
type StoreOutcome = ApplyResult | MendlogError | undefined;
type PeerCalls = ReturnType<QuorumWritesOptions['peers']['connectionTo']>['call']['peer'];

export class QuorumWrites {
  /** Also responds to the counter rounds and fast-path writes of peers. */
  readonly coordinator: WriteCoordinator;
  readonly #options: QuorumWritesOptions;
  readonly #appends: AppendDeduplication;
  #onIdle: (() => void) | undefined;

  constructor(options: QuorumWritesOptions) {
    this.#options = options;
    const ports = writePorts(
      options,
      () => this.coordinator,
      () => this.#checkIdle(),
    );
    this.coordinator = new WriteCoordinator(ports);
    this.#appends = new AppendDeduplication(this.coordinator, options.keyReads.coordinator, ports.replicaSet);
  }

  /** Writes groups of drafts. Returns one outcome per group, in order. Never rejects: errors are outcomes. */
  write(
    groups: readonly PackedGroup[],
    { level, order, byToken, areErasers, areDecided, isAdmitted, settles }: WriteOptions,
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<WriteOutcome[]> {
    const { runtime, traced } = this.#options;
    const startedMs = runtime.now();
    const levelOf = (partition: string) => this.#options.levelOf(partition, level);
    const request = { groups, order, byToken, areErasers, areDecided, isAdmitted, settles, caller, levelOf };
    traced.note(buffersOf(groups), caller.traceparent);
    return new Promise((resolve) => {
      this.#appends.write(request, (outcomes) => {
        if (!settles) this.count(countWrites(groups, outcomes, levelOf), startedMs);
        resolve(outcomes);
      });
    });
  }

  /** Adds writes that have just ended to the metrics, and to the load that healing yields to. */
  count(counts: readonly CountedWrites[], startedMs: number): void {
    const { runtime, metrics, pacer } = this.#options;
    pacer.noteCall(counts.reduce((sum, { bytes }) => sum + bytes, 0));
    metrics.wrote(counts, (runtime.now() - startedMs) / 1000);
  }

  /** Tells the coordinator of a change in the cluster, which may end writes in flight. */
  notify(change: (coordinator: WriteCoordinator) => void): void {
    change(this.coordinator);
    this.#checkIdle();
  }

  /** Rejects queued and new writes. Resolves when writes in flight have ended and their hints are stored. */
  async close(): Promise<void> {
    this.coordinator.close();
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve;
      this.#checkIdle();
    });
  }

  #checkIdle(): void {
    if (this.coordinator.isIdle) this.#onIdle?.();
  }
}

const buffersOf = (groups: readonly PackedGroup[]): ArrayBufferLike[] =>
  groups.map(({ bytes }) => bytes.buffer);

/**
 * Implements WritePorts for this node. `writes` is a getter, because the state machine is created after its ports.
 * `afterEvent` is called after each response or timer that the state machine has handled.
 */
function writePorts(
  options: QuorumWritesOptions,
  writes: () => WriteCoordinator,
  afterEvent: () => void,
): WritePorts {
  const { store, placedWrites, runtime, peers, placement, recovery, hints, log } = options;
  const { incarnation, clocks, writeTimeoutMs, mayDiffer, traced } = options;
  const tasks = tasksOf(runtime);
  const running = new Map<number, Timer[]>();
  const setTimer = (commit: number, end: () => void, delayMs: number): void => {
    const timer = runtime.setTimeout(end, delayMs);
    running.getOrInsert(commit, []).push(timer);
  };

  /**
   * The last encoded request. All peers usually get the same groups in a row, so they are encoded once. This is not a
   * WeakMap, whose values would survive minor collections and become old-generation garbage.
   */
  let last:
    | { readonly groups: readonly PackedGroup[]; readonly input: { packed: Uint8Array; replicas: number[] } }
    | undefined;
  const packedOnce = (groups: readonly PackedGroup[]) => {
    if (last?.groups === groups) return last.input;
    const replicas = groups.map(({ partition }) => placement.replicasCounted(partition));
    const input = { packed: viewOrEncodePacked(groups), replicas };
    last = { groups, input };
    runtime.queueMicrotask(() => {
      last = undefined;
    });
    return input;
  };
  /** Passes a response to the coordinator. Call it outside a `try`, or the coordinator's errors count as the replica's. */
  const report = (commit: number, node: string, outcome: StoreOutcome) => {
    if (outcome === undefined) writes().onFastPathRefused(commit, node);
    else if (outcome instanceof MendlogError) writes().onNotStored(commit, node, outcome);
    else writes().onStored(commit, node, outcome);
    afterEvent();
  };
  /** Stores groups on a peer. `send` resolves to undefined if the peer refuses a fast-path write. */
  const sendTo = async (
    node: string,
    commit: number,
    groups: readonly PackedGroup[],
    send: (
      peer: PeerCalls,
      opts: { readonly timeoutMs: number; readonly traceparent: string | undefined },
    ) => Promise<Acknowledgement | undefined>,
  ) => {
    let outcome: StoreOutcome;
    try {
      const stored = await traced.run('store', { node, parts: () => buffersOf(groups) }, (traceparent) =>
        send(peers.connectionTo(node).call.peer, { timeoutMs: writeTimeoutMs, traceparent }),
      );
      options.rollback.advance(node, stored?.position);
      outcome = stored;
    } catch (thrown) {
      outcome = toMendlogError(thrown);
    }
    report(commit, node, outcome);
  };
  /**
   * Stores records and hints locally. It never throws synchronously, so core never gets a response while it is still
   * making the request.
   */
  const applyWith = async (groups: readonly PackedGroup[], kept: readonly HintBatch[]) => {
    hints.counts.reserve(kept);
    try {
      return await placedWrites.apply(groups, kept);
    } catch (thrown) {
      hints.counts.release(kept);
      throw thrown;
    }
  };
  const storeHere = async (commit: number, groups: readonly PackedGroup[], kept: readonly HintBatch[]) => {
    let outcome: StoreOutcome;
    try {
      // Requests to peers are sent at the end of this iteration. Yield first, so they work in parallel.
      await runtime.nextIteration();
      const work = { node: peers.self, parts: () => buffersOf(groups) };
      outcome = await traced.run('store', work, () => applyWith(groups, kept));
      hints.counts.stored(kept, (target) => !peers.isAlive(target));
    } catch (thrown) {
      outcome = toMendlogError(thrown);
    }
    report(commit, peers.self, outcome);
  };

  return {
    ...replicaPorts(peers),
    incarnation,
    replicaSet: (partition) => placement.replicaSet(partition),
    isInSyncOn: (partition, node) => recovery.isInSyncOn(partition, node),
    storedHead: (partition) => store.head(partition),
    nowMs: () => clocks.stampMs(),
    elapsedMs: () => runtime.now(),
    schedule: () => void runtime.setImmediate(() => writes().pump()),
    startTimer(commit, what) {
      const end = () => {
        if (what === 'slow') writes().onSlow(commit);
        else if (what === 'resumed') writes().onResumed();
        else writes().onTimeout(commit);
        afterEvent();
      };
      if (what === 'slow') {
        // After a pause of this process, the peers have had no time to respond.
        const lateMs = runtime.now() + 2 * SLOW_MS;
        setTimer(commit, () => (runtime.now() > lateMs ? setTimer(commit, end, SLOW_MS) : end()), SLOW_MS);
      } else if (what === 'resumed') setTimer(commit, () => void runtime.setImmediate(end), RESUME_MS);
      else setTimer(commit, end, writeTimeoutMs);
    },
    stopTimers(commit) {
      for (const timer of running.get(commit) ?? []) runtime.clearTimeout(timer);
      running.delete(commit);
    },
    askHeads(commit, request, deadlineMs) {
      const fetchHeads = async () => {
        const { heads } = peers.connectionTo(request.node).call.peer;
        const timeoutMs = timeLeftMs(runtime, deadlineMs, writeTimeoutMs);
        const input = { partitions: [...request.partitions] };
        return (await heads.query(input, { timeoutMs })).heads;
      };
      // Run `afterEvent` here too: a counter round without a majority ends its commit, which may leave the coordinator
      // idle.
      tasks.watch(
        'writes',
        fetchHeads()
          .then(
            (heads) => writes().onHeads(commit, request, heads),
            () => writes().onHeadsFailure(commit, request),
          )
          .then(afterEvent),
      );
    },
    storeHere: (commit, groups, kept) => tasks.watch('writes', storeHere(commit, groups, kept)),
    storeAt: (commit, node, groups) =>
      tasks.watch(
        'writes',
        sendTo(node, commit, groups, ({ store }, opts) => store.mutate(packedOnce(groups), opts)),
      ),
    sendFastPath: (commit, node, groups) =>
      tasks.watch(
        'writes',
        sendTo(node, commit, groups, async ({ propose }, opts) => {
          const mayAbandon = groups.every(isRepeatableWrite);
          const { stored } = await propose.mutate(packedOnce(groups), { ...opts, mayAbandon });
          return stored;
        }),
      ),
    mayDiffer,
    keepHint: (hint) => tasks.watch('writes', hints.keep(hint)),
    takeOverTrim({ partition, trimmedTo }) {
      adoptTrim(store, { partition, counter: trimmedTo }).catch((error: unknown) => {
        log.warn('could not adopt a trim watermark', { partition, error });
      });
    },
  };
}

function countWrites(
  groups: readonly PackedGroup[],
  outcomes: readonly WriteOutcome[],
  levelOf: (partition: string) => WriteLevel,
): CountedWrites[] {
  const counts: CountedWrites[] = [];
  for (const [i, { partition, ends, bytes }] of groups.entries()) {
    const outcome = outcomes[i];
    // A refusal for a head limit is not counted, because the client sends the group again with a new limit.
    if (outcome?.ok === false && headInRefusal(outcome.error) !== undefined) continue;
    const level = levelText(outcome?.ok === true ? outcome.level : levelOf(partition));
    const result =
      outcome?.ok === true ? 'acknowledged' : outcome?.error.code === 'WRITE_TIMEOUT' ? 'unknown' : 'refused';
    let count = counts.find((one) => one.result === result && one.level === level);
    if (count === undefined) {
      count = { result, level, groups: 0, records: 0, bytes: 0 };
      counts.push(count);
    }
    count.groups++;
    count.records += ends.length;
    count.bytes += bytes.length;
  }
  return counts;
}
