/**
 * An operator who pauses and cancels repair jobs, preferably running ones. Between steps and after the last, the
 * operator resumes whatever the health report shows as paused. So a pause that the report omits is detected: it keeps
 * the replicas from converging.
 */

import { toMendlogError } from '@mendlog/core';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

const RESUME_MS = 500;

export class ControlsWorkload extends ClientWorkload {
  #isActing = false;
  /** The number of resume calls that are in flight or have failed, and so may still take effect at any time. */
  #resumesInDoubt = 0;

  constructor(context: WorkloadContext) {
    super(context, 'repair operator', 'controls');
    void this.#keepResuming();
  }

  async step(): Promise<void> {
    const { world, machines } = this.cluster;
    const { scheduler } = world;
    const random = this.random;
    await scheduler.sleep(1 + random.below(5));
    const machine = random.of(machines);
    const { node } = machine;
    const jobs = () => node?.replica.antiEntropy.list().map(({ job }) => job) ?? [];
    const id = jobs().find(({ status }) => status === 'RUNNING')?.id;
    if (id === undefined) return;
    const action = random.of(['pauseJob', 'cancelJob', 'pauseRepair'] as const);
    const { cluster: admin } = this.client;
    const mayResume = this.#resumesInDoubt > 0;
    this.#isActing = true;
    const isDone = await this.#attempt(action === 'pauseRepair' ? admin.pauseRepair() : admin[action](id));
    await scheduler.sleep(random.below(400));
    this.#isActing = false;
    if (isDone && machine.node === node) {
      world.count(action);
      const status = jobs().find((job) => job.id === id)?.status;
      const isObeyed = {
        cancelJob: status === 'CANCELLED',
        pauseJob: mayResume || status === 'PENDING' || status === 'CANCELLED',
        pauseRepair: !node?.replica.antiEntropy.isPaused || jobs().every((job) => job.status !== 'RUNNING'),
      };
      if (!isObeyed[action]) world.violated('I2', `after ${action}, job ${id} of ${machine.id} is ${status}`);
    }
    await this.#resume();
  }

  async #keepResuming(): Promise<void> {
    while (!this.isClosed) {
      await this.world.scheduler.sleep(RESUME_MS);
      await this.#resume();
    }
  }

  async #resume(): Promise<void> {
    const { cluster: admin } = this.client;
    const { nodes } = await this.client.health();
    if (this.#isActing) return;
    const calls = [
      ...(nodes.some(({ isRepairPaused }) => isRepairPaused) ? [admin.resumeRepair()] : []),
      ...nodes
        .flatMap(({ pausedJobs }) => pausedJobs?.first ?? [])
        .map(({ jobId }) => admin.resumeJob(jobId)),
    ];
    this.#resumesInDoubt += calls.length;
    const outcomes = await Promise.all(calls.map((call) => this.#attempt(call)));
    this.#resumesInDoubt -= outcomes.filter(Boolean).length;
  }

  async #attempt(call: Promise<unknown>): Promise<boolean> {
    try {
      await call;
      return true;
    } catch (thrown) {
      const { code, message } = toMendlogError(thrown);
      if (code === 'INTERNAL' || code === 'BAD_REQUEST')
        this.world.violated('I8', `job control fails with ${code}: ${message}`);
      return false;
    }
  }
}
