/** Performs what the coordination of writes decides: asks peers, stores, keeps time. */

import {
  type ApplyResult,
  type Coordinator,
  encodePacked,
  type HintBatch,
  type PackedGroup,
  type Store,
  toMendlogError,
  type WritePorts,
} from '@mendlog/core';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import { adoptTrim } from '../anti-entropy/adopt-trim.js';
import type { HintedHandoff } from '../hints/hinted-handoff.js';
import type { Peers } from '../membership/peer-liveness.js';
import type { Placement } from '../membership/placement.js';
import type { Acknowledgement, RunPosition } from '../protocol/heartbeat.js';
import { timeLeftMs } from '../protocol/request-caller.js';
import type { ReplicaRecovery } from '../recovery/replica-recovery.js';
import type { TracedWork } from './traced-work.js';

export interface WriteAdapterOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  /** Stores what is coordinated here. */
  readonly placedWrites: {
    apply(groups: readonly PackedGroup[], hints: readonly HintBatch[]): Promise<ApplyResult>;
  };
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'connectionTo'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'replicasCounted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn'>;
  readonly hints: Pick<HintedHandoff, 'keep' | 'noteStored' | 'reserve' | 'release'>;
  readonly log: Log;
  readonly incarnation: string;
  /** What records are stamped with. */
  readonly nowMs: () => number;
  readonly writeTimeoutMs: number;
  /** Has the replicas of these partitions compared. */
  readonly mayDiffer: (partitions: readonly string[]) => void;
  readonly traced: TracedWork;
  /** Receives the position that a peer reports with an acknowledgement. */
  readonly onAcknowledged?: (nodeId: string, position: RunPosition | undefined) => void;
}

/** After this long everybody is asked for their counters, and the next group commit may begin. */
const SLOW_MS = 100;

type Writes = Coordinator['writes'];
type PeerCalls = ReturnType<WriteAdapterOptions['peers']['connectionTo']>['call']['peer'];

/** `writes` is what these ports are for; it is asked for when it is there. After each event `answered` is called. */
export function writePorts(
  options: WriteAdapterOptions,
  writes: () => Writes,
  answered: () => void,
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
  const running = new Map<number, Timer[]>();

  /**
   * As a rule all peers are sent the same groups, one after another: they are encoded once. Not in a WeakMap, whose values
   * outlive a collection of what is young, and would be old garbage.
   */
  let last:
    | { readonly groups: readonly PackedGroup[]; readonly input: { packed: Uint8Array; replicas: number[] } }
    | undefined;
  const packedOnce = (groups: readonly PackedGroup[]) => {
    if (last?.groups === groups) return last.input;
    const replicas = groups.map(({ partition }) => placement.replicasCounted(partition));
    const input = { packed: encodePacked(groups), replicas };
    last = { groups, input };
    runtime.queueMicrotask(() => {
      last = undefined;
    });
    return input;
  };
  const buffersOf = (groups: readonly PackedGroup[]) => groups.map(({ bytes }) => bytes.buffer);
  /** Has a peer store, by the procedure that `send` calls; undefined is its refusal of a proposal. */
  const sendTo = async (
    node: string,
    commit: number,
    groups: readonly PackedGroup[],
    send: (
      peer: PeerCalls,
      how: { readonly timeoutMs: number; readonly traceparent: string | undefined },
    ) => Promise<Acknowledgement | undefined>,
  ) => {
    try {
      const stored = await traced.run('store', { node, parts: () => buffersOf(groups) }, (traceparent) =>
        send(peers.connectionTo(node).call.peer, { timeoutMs: writeTimeoutMs, traceparent }),
      );
      options.onAcknowledged?.(node, stored?.position);
      if (stored === undefined) writes().proposalRefused(commit, node);
      else writes().stored(commit, node, stored);
    } catch (thrown) {
      writes().notStored(commit, node, toMendlogError(thrown));
    }
    answered();
  };
  /** Refuses no earlier than in the next turn: an answer never comes before the question has been asked to its end. */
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
    try {
      // What peers are sent goes out at the end of this turn: they begin while this node works.
      await runtime.nextIteration();
      const work = { node: peers.self, parts: () => buffersOf(groups) };
      const refused = await traced.run('store', work, () => applyWith(groups, kept));
      hints.noteStored(kept);
      writes().stored(commit, peers.self, refused);
    } catch (thrown) {
      writes().notStored(commit, peers.self, toMendlogError(thrown));
    }
    answered();
  };

  return {
    self: peers.self,
    incarnation,
    replicaSet: (partition) => placement.replicaSet(partition),
    isAlive: (node) => peers.isAlive(node),
    isInSyncOn: (partition, node) => recovery.isInSyncOn(partition, node),
    storedHead: (partition) => store.head(partition),
    nowMs,
    elapsedMs: () => runtime.now(),
    schedule: () => void runtime.setImmediate(() => writes().pump()),
    startTimer(commit, what) {
      const end = () => {
        if (what === 'slow') writes().isSlow(commit);
        else writes().timeUp(commit);
        answered();
      };
      const timer = runtime.setTimeout(end, what === 'slow' ? SLOW_MS : writeTimeoutMs);
      const ofCommit = running.get(commit);
      if (ofCommit === undefined) running.set(commit, [timer]);
      else ofCommit.push(timer);
    },
    stopTimers(commit) {
      for (const timer of running.get(commit) ?? []) runtime.clearTimeout(timer);
      running.delete(commit);
    },
    askHeads(commit, question, deadlineMs) {
      const ask = async () => {
        const { heads } = peers.connectionTo(question.node).call.peer;
        const timeoutMs = timeLeftMs(runtime, deadlineMs, writeTimeoutMs);
        const input = { partitions: [...question.partitions] };
        return (await heads.query(input, { timeoutMs })).heads;
      };
      // A round without a majority ends its commit: then nothing is under way any more.
      ask()
        .then(
          (heads) => writes().headsReceived(commit, question, heads),
          () => writes().headsFailed(commit, question),
        )
        .then(answered);
    },
    storeHere: (commit, groups, kept) => void storeHere(commit, groups, kept),
    storeAt: (commit, node, groups) =>
      void sendTo(node, commit, groups, ({ store }, how) => store.mutate(packedOnce(groups), how)),
    proposeAt: (commit, node, groups) =>
      void sendTo(node, commit, groups, async ({ propose }, how) => {
        const { stored } = await propose.mutate(packedOnce(groups), how);
        return stored;
      }),
    mayDiffer,
    keepHint: (hint) => void hints.keep(hint),
    takeOverTrim({ partition, trimmedTo }) {
      adoptTrim(store, { partition, counter: trimmedTo }).catch((error: unknown) => {
        log.warn('a trim watermark could not be taken over', { partition, error });
      });
    },
  };
}
