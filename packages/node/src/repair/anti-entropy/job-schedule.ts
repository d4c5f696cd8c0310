/**
 * The scheduled comparison of all partitions. It fetches all roots of each live peer in a few messages, and queues a
 * job for each partition that this node leads and whose roots differ. Equal partitions cost nothing more.
 */

import { toMendlogError } from '@mendlog/core';
import { type Task, tasksOf, UNFINISHED } from '@mendlog/transport/tasks';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Comparisons } from './comparisons.ts';
import type { JobQueue } from './job-queue.ts';

export interface JobScheduleOptions extends CommonParts<'runtime' | 'log' | 'metrics' | 'peers'> {
  /** The interval between scheduled comparisons of all partitions; 0 disables them. */
  readonly intervalMs: number;
  /** Whether the divergence detector keeps up with a peer. Scheduled comparisons skip such peers. */
  readonly isVerified: (nodeId: string) => boolean;
  readonly isPaused: () => boolean;
}

export class JobSchedule {
  readonly #options: JobScheduleOptions;
  readonly #queue: JobQueue;
  readonly #comparisons: Comparisons;
  readonly #task: Task;

  constructor(options: JobScheduleOptions, queue: JobQueue, comparisons: Comparisons) {
    const { runtime, intervalMs, isVerified } = options;
    this.#options = options;
    this.#queue = queue;
    this.#comparisons = comparisons;
    // Not awaited, so that a slow peer delays neither the next comparison with the others nor shutdown.
    this.#task = tasksOf(runtime).every('scheduled-comparison', intervalMs, () => {
      tasksOf(runtime).run('scheduled-comparison', () => this.compareAll(isVerified));
      return UNFINISHED;
    });
  }

  /** Compares all roots with each live peer for which `isVerified` is false, and queues jobs. Never rejects. */
  async compareAll(isVerified: (nodeId: string) => boolean = () => false): Promise<void> {
    const { log, peers, isPaused } = this.#options;
    // Skip the joint phase of a membership change too, in which the new replicas are copying their partitions anyway.
    if (isPaused() || peers.view.isJoint) return;
    await Promise.all(
      peers.nodeIds.map(async (peerId) => {
        if (peerId === peers.self || !peers.isAlive(peerId)) return;
        if (isVerified(peerId)) {
          this.#options.metrics.compared(1);
          return;
        }
        try {
          const differing = await this.#comparisons.differingFrom(peerId);
          const due = differing.filter((partition) => !this.#queue.holds.isPaused(partition));
          // Queued concurrently, so that one flush persists many jobs.
          await Promise.all(due.map((partition) => this.#queue.add(partition, 'scheduled')));
        } catch (thrown) {
          reportUnlessCoded(this.#options.runtime, 'scheduled-comparison', thrown);
          log.warn('a scheduled comparison failed', { peer: peerId, error: toMendlogError(thrown).message });
        }
      }),
    );
  }

  close(): void {
    this.#task.stop();
  }
}
