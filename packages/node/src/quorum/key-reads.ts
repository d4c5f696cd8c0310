/** Reads keys from a quorum. Core's KeyReadCoordinator decides, and this file does its I/O: replicas, read repair and timers. */

import { encodePacked } from '@mendlog/core';
import {
  exclusionFor,
  type KeyOutcome,
  type KeyQuery,
  KeyReadCoordinator,
  type KeyReadPorts,
  type KeyReadRequest,
  type KeyRequest,
  type KeyResponses,
  type Level,
  levelText,
  packKeyQueries,
} from '@mendlog/core/quorum';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../peers/common-parts.ts';
import type { Peers } from '../peers/peer-heartbeats.ts';
import type { Placement } from '../peers/replica-set-cache.ts';
import type { CountedReads, ReplicationMetrics } from '../ports/metrics.ts';
import { beforeLookup, lookUpKeys, unpackKeyResponses } from '../protocol/key-lookup.ts';
import type { LevelOf } from '../protocol/record-service.ts';
import { type RequestCaller, timeLeftMs } from '../protocol/request-caller.ts';
import type { HealingPacer } from '../repair/copying/healing-pacer.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import { gatherReadRepairs, sendReadRepair } from '../repair/send-read-repairs.ts';
import type { RequestSettings } from '../settings/node-settings.ts';
import type { ForegroundLoad } from './foreground-load.ts';
import { replicaPorts } from './replica-ports.ts';
import type { TracedWork } from './traced-work.ts';

export interface KeyReadsOptions
  extends Pick<RequestSettings, 'readRepair' | 'readRepairChance'>,
    CommonParts<'runtime' | 'log' | 'store' | 'readTimeoutMs'> {
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'fitness' | 'connectionTo' | 'view'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'counted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn' | 'isInSyncHere'>;
  readonly metrics: Pick<ReplicationMetrics, 'read' | 'readRepair'>;
  readonly pacer: Pick<HealingPacer, 'noteCall'>;
  readonly load: Pick<ForegroundLoad, 'isBusy'>;
  readonly levelOf: LevelOf;
  readonly traced: TracedWork;
}

/** The interval at which a slow read is checked again. */
const RECHECK_MS = 50;

interface KeyReadOptions extends Partial<Pick<KeyReadRequest, 'bytesMax' | 'repair' | 'isAdmitted'>> {
  readonly caller?: RequestCaller | undefined;
}

export class KeyReads {
  /** Also serves range reads and retried appends. */
  readonly coordinator: KeyReadCoordinator;
  readonly #options: KeyReadsOptions;

  constructor(options: KeyReadsOptions) {
    this.#options = options;
    this.coordinator = new KeyReadCoordinator(keyReadPorts(options, () => this.coordinator));
  }

  /** Returns one outcome per key, in order; TOO_LARGE for keys beyond `bytesMax`. Never rejects. */
  read(
    questions: readonly KeyQuery[],
    level: Level | undefined,
    { caller, bytesMax, isAdmitted, repair = this.#options.readRepair }: KeyReadOptions = {},
  ): Promise<KeyOutcome[]> {
    const { runtime, metrics, pacer, traced, load, readRepairChance } = this.#options;
    const levelOf = (partition: string) => this.#options.levelOf(partition, level);
    const startedMs = runtime.now();
    traced.note(questions, caller?.traceparent);
    if (runtime.random() < readRepairChance && !load.isBusy()) this.#repairAll(questions);
    return new Promise((resolve) => {
      this.coordinator.submit({ questions, levelOf, repair, caller, bytesMax, isAdmitted }, (outcomes) => {
        pacer.noteCall();
        metrics.read(countReads(questions, outcomes, levelOf), (runtime.now() - startedMs) / 1000);
        resolve(outcomes);
      });
    });
  }

  /** Compares all live replicas in the background, and repairs any differences. */
  #repairAll(questions: readonly KeyQuery[]): void {
    const { placement, peers } = this.#options;
    const levelOf = (partition: string): Level => {
      const alive = placement.replicaSet(partition).filter((node) => peers.isAlive(node)).length;
      return { r: Math.max(1, alive), w: 1 };
    };
    // Failures here are left to anti-entropy.
    this.coordinator.submit({ questions, levelOf, repair: 'blocking' }, () => {});
  }
}

/** Resolves when the messages that the caller is about to queue have been sent. */
async function afterMessages(runtime: Runtime): Promise<void> {
  await Promise.resolve();
  await runtime.nextIteration();
}

/** Implements KeyReadPorts for this node. `reads` is a getter, because the state machine is created after its ports. */
function keyReadPorts(options: KeyReadsOptions, reads: () => KeyReadCoordinator): KeyReadPorts {
  const { store, peers, runtime, placement, recovery, metrics, log, readTimeoutMs, traced } = options;
  const tasks = tasksOf(runtime);
  const running = new Map<number, Timer>();
  const opts = { timeoutMs: readTimeoutMs };
  const repairSoon = gatherReadRepairs(options, opts);

  const fetchKeys = async (
    node: string,
    { questions, withRecords, replicas, deadlineMs }: KeyRequest,
    traceparent: string | undefined,
  ): Promise<KeyResponses> => {
    const groups = packKeyQueries(questions);
    const counted = placement.counted(replicas);
    if (node === peers.self) {
      // Send the requests to the peers before the local lookup, so that they work in parallel with it.
      if (replicas > 1) await afterMessages(runtime);
      const flushing = beforeLookup(store, groups);
      if (flushing !== undefined) await flushing;
      const here = { store, isInSyncOn: (partition: string) => recovery.isInSyncHere(partition, counted) };
      return unpackKeyResponses(questions, lookUpKeys(here, groups, withRecords));
    }
    const { keys } = peers.connectionTo(node).call.peer;
    const input = { packed: encodePacked(groups), withRecords, replicas: groups.map(() => counted) };
    const timeoutMs = timeLeftMs(runtime, deadlineMs, readTimeoutMs);
    return unpackKeyResponses(questions, await keys.query(input, { timeoutMs, traceparent }));
  };
  const failed = (requestId: number, node: string, error: unknown) => {
    log.debug('a replica failed during a key read', { node, error });
    reads().onFailure(requestId, exclusionFor(error));
  };

  return {
    ...replicaPorts(peers),
    replicaSet: (partition) => placement.replicaSet(partition),
    isInSyncOn: (partition, node) => recovery.isInSyncOn(partition, node),
    elapsedMs: () => runtime.now(),
    schedule: () => void runtime.setImmediate(() => reads().pump()),
    startTimers(round, { lateAfterMs, deadlineMs }) {
      const endMs = Math.min(runtime.now() + readTimeoutMs, deadlineMs);
      const set = (ms: number, run: () => void) => running.set(round, runtime.setTimeout(run, ms));
      const wait = (lateMs: number) => {
        const leftMs = endMs - runtime.now();
        if (leftMs <= lateMs) set(leftMs, () => reads().onTimeout(round));
        else
          set(lateMs, () => {
            wait(RECHECK_MS);
            reads().onSlow(round);
          });
      };
      wait(Math.min(lateAfterMs, readTimeoutMs / 2));
    },
    stopTimers(round) {
      runtime.clearTimeout(running.get(round));
      running.delete(round);
    },
    sendRead(requestId, node, what) {
      const work = { node, parts: () => what.questions };
      tasks.watch(
        'key-reads',
        traced
          .run('read', work, (traceparent) => fetchKeys(node, what, traceparent))
          .then(
            (responses) => reads().onResponse(requestId, responses),
            (error: unknown) => failed(requestId, node, error),
          ),
      );
    },
    sendRepair(requestId, node, groups, found) {
      metrics.readRepair();
      const work = { node, parts: () => found.map(({ question }) => question) };
      tasks.watch(
        'key-reads',
        traced
          .run('repair', work, async () => {
            // Delay the repair by an event-loop iteration, so that a read response that does not wait for it is sent
            // first.
            await runtime.nextIteration();
            await afterMessages(runtime);
            await (reads().isUnawaited(requestId)
              ? repairSoon(node, groups)
              : sendReadRepair(options, { node, groups }, opts));
          })
          .then(
            () => reads().onRepairStored(requestId),
            (error: unknown) => failed(requestId, node, error),
          ),
      );
    },
  };
}

/**
 * Counts key reads by result and level. Keys that exceed the response size limit are not counted, because they are
 * requested again.
 */
function countReads(
  queries: readonly KeyQuery[],
  outcomes: readonly KeyOutcome[],
  levelOf: (partition: string) => Level,
): CountedReads[] {
  const counts: CountedReads[] = [];
  for (const [i, { partition }] of queries.entries()) {
    const outcome = outcomes[i];
    if (outcome?.ok === false && outcome.error.code === 'TOO_LARGE') continue;
    const result = outcome?.ok === true ? 'answered' : 'failed';
    const level = levelText(levelOf(partition));
    const count = counts.find((one) => one.result === result && one.level === level);
    if (count === undefined) counts.push({ result, level, reads: 1 });
    else count.reads++;
  }
  return counts;
}
