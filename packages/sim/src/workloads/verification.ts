/**
 * An operator who reads the times at which replicas were verified equal, and in some runs requests verifications. I26:
 * after healing, all those times advance without a request.
 */

import type { Client } from '@mendlog/client';
import type { Cluster } from '../cluster/cluster.ts';
import { VerificationMonitor } from '../invariants/verification-monitor.ts';
import type { Random } from '../world/random.ts';
import { attempt } from './attempt.ts';
import type { Workload, WorkloadContext } from './workload.ts';

const CHECK_MS = 200;

export class VerificationWorkload implements Workload {
  readonly #cluster: Cluster;
  readonly #client: Client;
  readonly #verifies: boolean;
  #isClosed = false;
  readonly #random: Random;

  constructor({ cluster, monitors }: WorkloadContext) {
    this.#random = cluster.world.randomOf('proof');
    this.#cluster = cluster;
    this.#client = cluster.connect('proof operator');
    this.#verifies = this.#random.chance(0.5);
    void this.#watch(
      cluster.scenario.partitions.map((name) => new VerificationMonitor(cluster, monitors.ledger, name)),
    );
  }

  async step(): Promise<void> {
    const { world } = this.#cluster;
    await world.scheduler.sleep(this.#random.below(3000));
    if (this.#verifies) await attempt(world, 'verify', this.#client.cluster.verify());
    await attempt(world, 'proof', this.#client.cluster.proof());
  }

  async epilogue(): Promise<void> {
    const { world } = this.#cluster;
    const healedMs = world.scheduler.nowMs;
    await world.eventually('I26', async () => this.#unverifiedSince(healedMs) ?? (await this.#staleStatus()));
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#client.close();
  }

  async #watch(monitors: readonly VerificationMonitor[]): Promise<void> {
    while (!this.#isClosed) {
      await this.#cluster.world.scheduler.sleep(CHECK_MS);
      for (const monitor of monitors) monitor.check();
    }
  }

  #unverifiedSince(sinceMs: number): string | undefined {
    const { world, scenario } = this.#cluster;
    for (const partition of scenario.partitions)
      for (const { id, node, disk } of this.#cluster.replicasOf(partition)) {
        if (node === undefined) return `${id} is down`;
        if (!disk.contents.partitions.get(partition)?.records.size) continue;
        const { clocks, verifiedTimes } = node.replica;
        const ageMs = clocks.commonMs() - (verifiedTimes.verifiedAtMs(partition) ?? 0);
        if (ageMs > world.scheduler.nowMs - sinceMs) return `${id} has not verified ${partition} again`;
      }
    return undefined;
  }

  async #staleStatus(): Promise<string | undefined> {
    const status = await attempt(this.#cluster.world, 'proof', this.#client.cluster.proof());
    return status?.stale === 0 && status.neverScrubbed === 0
      ? undefined
      : `the proof is ${JSON.stringify(status)}`;
  }
}
