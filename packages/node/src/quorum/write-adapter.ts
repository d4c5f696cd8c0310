/** The I/O ports of core's write coordination: requests to peers, the local store and timers. */

import {
  type ApplyResult,
  type HintBatch,
  MendlogError,
  type PackedGroup,
  type Store,
  toMendlogError,
  viewOrEncodePacked,
} from '@mendlog/core';
import { type Coordinator, isRepeatableWrite, type WritePorts } from '@mendlog/core/quorum';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import type { Log } from '../common/log.ts';
import type { Peers } from '../peers/peers.ts';
import type { Placement } from '../peers/placement.ts';
import type { Acknowledgement, RunPosition } from '../protocol/heartbeat-messages.ts';
import { timeLeftMs } from '../protocol/request-caller.ts';
import { adoptTrim } from '../repair/anti-entropy/adopt-trim.ts';
import type { HintedHandoff } from '../repair/hints/hinted-handoff.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import { replicaPorts } from './replica-ports.ts';
import type { TracedWork } from './traced-work.ts';

export interface WriteAdapterOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  /** Stores the writes coordinated by this node. */
  readonly placedWrites: {
    apply(groups: readonly PackedGroup[], hints: readonly HintBatch[]): Promise<ApplyResult>;
  };
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'fitness' | 'connectionTo' | 'view'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'replicasCounted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn'>;
  readonly hints: Pick<HintedHandoff, 'keep' | 'noteStored' | 'reserve' | 'release'>;
  readonly log: Log;
  readonly incarnation: string;
  /** The clock for record timestamps. */
  readonly nowMs: () => number;
  readonly writeTimeoutMs: number;
  /** Schedules a comparison of these partitions' replicas. */
  readonly mayDiffer: (partitions: readonly string[]) => void;
  readonly traced: TracedWork;
  /**
   * Receives the store position that a peer reports with an acknowledgement, which later reveals if its store is rolled
   * back.
   */
  readonly onAcknowledged?: (nodeId: string, position: RunPosition | undefined) => void;
}

/** The time after which a group commit is slow: its counter round asks all replicas, and the next commit may begin. */
const SLOW_MS = 100;
/** How long a node reads its backlog of messages after a pause, before it assigns versions again. */
const RESUME_MS = 20;

/** A replica's response to a write: its result, its failure, or undefined if it refused a fast-path write. */
type StoreOutcome = ApplyResult | MendlogError | undefined;
type Writes = Coordinator['writes'];
type PeerCalls = ReturnType<WriteAdapterOptions['peers']['connectionTo']>['call']['peer'];

/**
 * Implements WritePorts for this node. `writes` is a getter, because the state machine is created after its ports.
 * `afterEvent` is called after each response or timer that the state machine has handled.
 */
export function writePorts(
  options: WriteAdapterOptions,
  writes: () => Writes,
  afterEvent: () => void,
): WritePorts {
  const {
    store,
    placedWrites,
    runtime,
    peers,
    placement,
    recovery,
    hints,
    log,
    incarnation,
    nowMs,
    writeTimeoutMs,
    mayDiffer,
    traced,
  } = options;
  const tasks = tasksOf(runtime);
  const running = new Map<number, Timer[]>();
  const setTimer = (commit: number, end: () => void, delayMs: number): void => {
    const timer = runtime.setTimeout(end, delayMs);
    const ofCommit = running.get(commit);
    if (ofCommit === undefined) running.set(commit, [timer]);
    else ofCommit.push(timer);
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
  const buffersOf = (groups: readonly PackedGroup[]) => groups.map(({ bytes }) => bytes.buffer);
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
      options.onAcknowledged?.(node, stored?.position);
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
    hints.reserve(kept);
    try {
      return await placedWrites.apply(groups, kept);
    } catch (thrown) {
      hints.release(kept);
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
      hints.noteStored(kept);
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
    nowMs,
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
