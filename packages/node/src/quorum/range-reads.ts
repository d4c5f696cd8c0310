/** Reads ranges from a quorum. Core's RangeReadCoordinator decides, and this file does its I/O: replicas, read repair and timers. */

import { decodeItems, LIMITS, MendlogError, type VersionRange } from '@mendlog/core';
import {
  exclusionFor,
  levelText,
  type RangeDigest,
  type RangeQuery,
  RangeReadCoordinator,
  type RangeReadPorts,
  type RangeReadResult,
  type RangeResponse,
  requestAbandoned,
} from '@mendlog/core/quorum';
import { Abandonment, type Cancellation } from '@mendlog/transport/abandonment';
import type { Timer } from '@mendlog/transport/runtime';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../peers/common-parts.ts';
import type { Peers } from '../peers/peer-heartbeats.ts';
import type { Placement } from '../peers/replica-set-cache.ts';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import { unpackPages } from '../protocol/packed-pages.ts';
import type { DigestsOutcome, DigestsRequest } from '../protocol/peer-calls/read-calls.ts';
import { serveRanges } from '../protocol/range-server.ts';
import type { LevelOf, ReadOutcome, RequestedLevel } from '../protocol/record-service.ts';
import { LOCAL_CALLER, type RequestCaller, timeLeftMs } from '../protocol/request-caller.ts';
import type { HealingPacer } from '../repair/copying/healing-pacer.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import { sendReadRepair } from '../repair/send-read-repairs.ts';
import type { RequestSettings } from '../settings/node-settings.ts';
import type { ForegroundLoad } from './foreground-load.ts';
import type { KeyReads } from './key-reads.ts';
import { replicaPorts } from './replica-ports.ts';

export interface RangeReadsOptions
  extends Pick<RequestSettings, 'readTimeoutMs' | 'readRepair' | 'readRepairChance'>,
    CommonParts<'runtime' | 'log' | 'kernel' | 'store'> {
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'fitness' | 'connectionTo' | 'view'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'counted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn' | 'expectInSync'>;
  readonly metrics: Pick<ReplicationMetrics, 'read' | 'readRepair'>;
  readonly pacer: Pick<HealingPacer, 'noteCall'>;
  /** While this node is busy, reads skip their background comparison of all replicas. */
  readonly load: Pick<ForegroundLoad, 'isBusy'>;
  readonly keyReads: Pick<KeyReads, 'coordinator'>;
  readonly levelOf: LevelOf;
}

export class RangeReads {
  readonly coordinator: RangeReadCoordinator;
  readonly #options: RangeReadsOptions;

  constructor(options: RangeReadsOptions) {
    this.#options = options;
    const ports = rangeReadPorts(options, () => this.coordinator);
    this.coordinator = new RangeReadCoordinator(ports, options.keyReads.coordinator);
  }

  /**
   * Returns one outcome per range, in order. Rejects with UNAVAILABLE, READ_TIMEOUT, OVERLOADED or TOO_LARGE,
   * and with REQUEST_TIMEOUT if the caller has cancelled.
   */
  async read(
    partition: string,
    ranges: readonly VersionRange[],
    level: RequestedLevel,
    caller: RequestCaller = LOCAL_CALLER,
  ): Promise<ReadOutcome[]> {
    const { metrics, pacer, levelOf, readRepair: repair } = this.#options;
    const consistency = levelOf(partition, level);
    const startedMs = this.#options.runtime.now();
    const counted = { level: levelText(consistency), reads: ranges.length };
    const result = await this.#result({ partition, ranges, level: consistency, repair }, caller);
    pacer.noteCall();
    if (!result.ok) {
      // Ranges that were too large for one response are requested again, and counted then.
      if (result.error.code !== 'TOO_LARGE') metrics.read([{ result: 'failed', ...counted }], 0);
      throw MendlogError.fromShape(result.error);
    }
    metrics.read([{ result: 'answered', ...counted }], (this.#options.runtime.now() - startedMs) / 1000);
    return [...result.outcomes];
  }

  #result(
    request: Parameters<RangeReadCoordinator['submit']>[0],
    caller: RequestCaller,
  ): Promise<RangeReadResult> {
    return new Promise((resolve) => {
      let signal: Cancellation | undefined;
      const cancel = () => this.coordinator.cancel(read);
      const read = this.coordinator.submit({ caller, ...request }, (result) => {
        signal?.removeEventListener('abort', cancel);
        resolve(result);
      });
      // A read that has already finished needs no abort listener.
      if (!this.coordinator.isInFlight(read)) return;
      signal = caller.cancellation;
      signal?.addEventListener('abort', cancel);
    });
  }
}

/**
 * Implements RangeReadPorts for this node. `reads` is a getter, because the state machine is created after its ports.
 */
function rangeReadPorts(options: RangeReadsOptions, reads: () => RangeReadCoordinator): RangeReadPorts {
  const { runtime, peers, placement, recovery, metrics, log, readTimeoutMs, readRepairChance, load } =
    options;
  const running = new Map<number, { readonly slow: Task; readonly end: Timer }>();
  const calls = new Map<number, Abandonment>();
  const fetchDigests = sharingDigestCalls(peers);

  const fetchRanges = async (
    node: string,
    { question, deadlineMs, replicas: assumed }: RangeQuery,
    signal: Cancellation,
  ): Promise<RangeResponse> => {
    const { ask, partition } = question;
    const replicas = placement.counted(assumed);
    if (node === peers.self)
      return serveRanges(
        options,
        question,
        () => ask !== 'frames' && recovery.expectInSync(partition, replicas),
      );
    const { pages, list, frames } = peers.connectionTo(node).call.peer;
    const opts = { signal, timeoutMs: timeLeftMs(runtime, deadlineMs, readTimeoutMs) };
    switch (ask) {
      case 'pages': {
        const input = { partition, replicas, ranges: [...question.ranges] };
        return { ask, pages: unpackPages(await pages.query(input, opts)) };
      }
      case 'digests': {
        const input = { partition, replicas, ranges: [...question.ranges] };
        return { ask, digests: await fetchDigests(node, input, opts) };
      }
      case 'listings': {
        const ranges = question.ranges.map((range) => ({ partition, range }));
        const input = { ranges, asVote: true, replicas, ...(question.withFrames && { withFrames: true }) };
        const { listings, packed } = await list.query(input, opts);
        return packed === undefined ? { ask, listings } : { ask, listings, frames: decodeItems(packed) };
      }
      case 'frames': {
        const input = { partition, versions: [...question.versions] };
        const { packed, ...rest } = await frames.query(input, opts);
        return { ask, frames: decodeItems(packed), ...rest };
      }
    }
  };
  /** Starts a call that `drop` can abort until it ends. */
  const call = <Value>(
    ask: number,
    node: string,
    { start, done }: { start: (signal: Cancellation) => Promise<Value>; done: (value: Value) => void },
  ): void => {
    const abandonment = new Abandonment();
    calls.set(ask, abandonment);
    tasksOf(runtime).watch(
      'range-reads',
      start(abandonment)
        .finally(() => calls.delete(ask))
        .then(done, (error: unknown) => {
          log.debug('a replica failed during a range read', { node, error });
          reads().onFailure(ask, exclusionFor(error));
        }),
    );
  };

  return {
    ...replicaPorts(peers),
    replicaSet: (partition) => placement.replicaSet(partition),
    isInSyncOn: (partition, node) => recovery.isInSyncOn(partition, node),
    startTimers(read, deadlineMs) {
      const slow = tasksOf(runtime)
        .every('slow-read-check', LIMITS.rangeReadCheckMs, () => reads().onSlow(read))
        .withoutBackoff();
      const leftMs = Math.min(readTimeoutMs, deadlineMs - runtime.now());
      const end = runtime.setTimeout(() => reads().onTimeout(read), leftMs);
      running.set(read, { slow, end });
    },
    stopTimers(read) {
      const { slow, end } = running.get(read) ?? {};
      slow?.stop();
      runtime.clearTimeout(end);
      running.delete(read);
    },
    sendRead: (ask, node, what) =>
      call(ask, node, {
        start: (signal) => fetchRanges(node, what, signal),
        done: (response) => reads().onResponse(ask, response),
      }),
    sendRepair: (ask, node, groups) =>
      call(ask, node, {
        start: (signal) => sendReadRepair(options, { node, groups }, { signal, timeoutMs: readTimeoutMs }),
        done: () => reads().onRepairStored(ask),
      }),
    drop: (ask) => calls.get(ask)?.abandon(requestAbandoned()),
    repairs: () => metrics.readRepair(),
    comparesAll: () => runtime.random() < readRepairChance && !load.isBusy(),
  };
}

interface CallOptions {
  readonly signal: Cancellation;
  readonly timeoutMs: number;
}

interface SharedRequest {
  readonly request: DigestsRequest;
  readonly options: CallOptions;
}

type FetchDigests = (
  node: string,
  request: DigestsRequest,
  options: CallOptions,
) => Promise<readonly RangeDigest[]>;

/** The most records that a shared call covers, so that a read by ID never waits for a long scan. */
const SHARED_RECORDS_MAX = 256;

/** Lets the digest requests of small reads in different partitions share one call to a replica. */
function sharingDigestCalls(peers: Pick<Peers, 'connectionTo'>): FetchDigests {
  const calls = new SharedCalls<SharedRequest, DigestsOutcome>({
    loadOf: ({ request }) => request.ranges.reduce((sum, { limit }) => sum + limit, 0) / SHARED_RECORDS_MAX,
    ifMissing() {
      throw new MendlogError('MALFORMED', 'the response lacks a requested digest');
    },
  });
  return async (node, request, options) => {
    // A connection is bound to a membership epoch, so a call never mixes epochs.
    const connection = peers.connectionTo(node);
    const { digests, digestsOfEach } = connection.call.peer;
    const outcome = await calls.submit(connection, { request, options }, async (all) => {
      if (all.length === 1) return [await digests.query(request, options)];
      // A shared call is not cancelled with one of its reads, and lasts as long as the longest of them.
      const timeoutMs = Math.max(...all.map((one) => one.options.timeoutMs));
      return await digestsOfEach.query({ requests: all.map((one) => one.request) }, { timeoutMs });
    });
    if ('error' in outcome) throw MendlogError.fromShape(outcome.error);
    return outcome.digests;
  };
}
