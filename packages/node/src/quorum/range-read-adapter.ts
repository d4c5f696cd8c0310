/** The I/O ports of core's range reads: requests to replicas, read repair and timers. */

import { decodeItems, LIMITS } from '@mendlog/core';
import {
  exclusionFor,
  type RangeQuery,
  type RangeReadCoordinator,
  type RangeReadPorts,
  type RangeResponse,
  requestAbandoned,
} from '@mendlog/core/quorum';
import { Abandonment, type Cancellation } from '@mendlog/transport/abandonment';
import type { Timer } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../peers/common-parts.ts';
import type { Peers } from '../peers/peers.ts';
import type { Placement } from '../peers/placement.ts';
import type { ReplicationMetrics } from '../ports/metrics.ts';
import { unpackPages } from '../protocol/packed-pages.ts';
import { serveRanges } from '../protocol/range-server.ts';
import { timeLeftMs } from '../protocol/request-caller.ts';
import type { ReplicaRecovery } from '../repair/recovery/replica-recovery.ts';
import { sendReadRepair } from '../repair/send-read-repairs.ts';
import type { RequestSettings } from '../settings/node-settings.ts';
import { replicaPorts } from './replica-ports.ts';
import { sharingDigestCalls } from './shared-digests.ts';

export interface RangeReadAdapterOptions
  extends Pick<RequestSettings, 'readTimeoutMs' | 'readRepairChance'>,
    CommonParts<'runtime' | 'log' | 'kernel' | 'store'> {
  readonly peers: Pick<Peers, 'self' | 'isAlive' | 'fitness' | 'connectionTo' | 'view'>;
  readonly placement: Pick<Placement, 'replicaSet' | 'counted'>;
  readonly recovery: Pick<ReplicaRecovery, 'isInSyncOn' | 'expectInSync'>;
  readonly metrics: Pick<ReplicationMetrics, 'readRepair'>;
  /** Whether this node is overloaded, in which case reads skip their background comparison of all replicas. */
  readonly isBusy: () => boolean;
}

/**
 * Implements RangeReadPorts for this node. `reads` is a getter, because the state machine is created after its ports.
 */
export function rangeReadPorts(
  options: RangeReadAdapterOptions,
  reads: () => RangeReadCoordinator,
): RangeReadPorts {
  const { runtime, peers, placement, recovery, metrics, log, readTimeoutMs, readRepairChance, isBusy } =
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
    comparesAll: () => runtime.random() < readRepairChance && !isBusy(),
  };
}
