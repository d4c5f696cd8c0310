/**
 * An operator who reads the times at which replicas were verified equal, and in some runs requests verifications. I26:
 * after healing, all those times advance without a request.
 */

import { VerificationMonitor } from '../invariants/verification-monitor.ts';
import { attempt } from './attempt.ts';
import { ClientWorkload, type WorkloadContext } from './workload.ts';

const CHECK_MS = 200;

export class VerificationWorkload extends ClientWorkload {
  readonly #verifies: boolean;

  constructor(context: WorkloadContext) {
    super(context, 'proof operator', 'proof');
    this.#verifies = this.random.chance(0.5);
    const { cluster, monitors } = context;
    void this.#watch(
      cluster.scenario.partitions.map((name) => new VerificationMonitor(cluster, monitors.ledger, name)),
    );
  }

  async step(): Promise<void> {
    const { world } = this;
    await world.scheduler.sleep(this.random.below(3000));
    if (this.#verifies) await attempt(world, 'verify', this.client.cluster.verify());
    await attempt(world, 'proof', this.client.cluster.proof());
  }

  async epilogue(): Promise<void> {
    const { world } = this;
    const healedMs = world.scheduler.nowMs;
    await world.eventually('I26', async () => this.#unverifiedSince(healedMs) ?? (await this.#staleStatus()));
  }

  async #watch(monitors: readonly VerificationMonitor[]): Promise<void> {
    while (!this.isClosed) {
      await this.world.scheduler.sleep(CHECK_MS);
      for (const monitor of monitors) monitor.check();
    }
  }

  #unverifiedSince(sinceMs: number): string | undefined {
    const { world, scenario } = this.cluster;
    for (const partition of scenario.partitions)
      for (const { id, node, disk } of this.cluster.replicasOf(partition)) {
        if (node === undefined) return `${id} is down`;
        if (!disk.contents.partitions.get(partition)?.records.size) continue;
        const { clocks, verifiedTimes } = node.replica;
        const ageMs = clocks.commonMs() - (verifiedTimes.verifiedAtMs(partition) ?? 0);
        if (ageMs > world.scheduler.nowMs - sinceMs) return `${id} has not verified ${partition} again`;
      }
    return undefined;
  }

  async #staleStatus(): Promise<string | undefined> {
    const status = await attempt(this.world, 'proof', this.client.cluster.proof());
    return status?.stale === 0 && status.neverScrubbed === 0
      ? undefined
      : `the proof is ${JSON.stringify(status)}`;
  }
}
