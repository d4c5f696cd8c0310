// A simulated cluster with a healing history, whose faults a test causes step by step.

import { SEED } from '@mendlog/test-support/seed';
import { expect } from 'vitest';
import { Cluster } from '../src/cluster/cluster.js';
import { Monitors } from '../src/invariants/monitors.js';
import { SCENARIOS, type Scenario } from '../src/scenario.js';
import { World } from '../src/world/world.js';

export const PARTITION = 'loose-logs';

/** Each letter of `ids` names a node. */
export class ScriptedCluster {
  readonly world = new World(SEED, false);
  readonly cluster: Cluster;

  constructor(ids: string, node: Partial<Scenario['node']> = {}) {
    this.cluster = new Cluster(this.world, {
      ...SCENARIOS.proof(this.world.random),
      nodeIds: [...ids],
      node: { replicationFactor: Math.min(3, ids.length), access: 'open', scrub: { pauseMs: 3000 }, ...node },
      callsMax: 4096,
      // A scenario may have a timeout that is too short for any call, but a script needs its calls to succeed.
      clientTimeoutMs: 10_000,
    });
    this.cluster.observeWith(new Monitors(this.cluster));
  }

  run(script: () => Promise<void>): Promise<unknown> {
    return this.world.scheduler.drive(script(), 5_000_000);
  }

  machine(id: string) {
    return this.cluster.machines.find((machine) => machine.id === id) ?? expect.unreachable();
  }

  node(id: string) {
    return this.machine(id).node ?? expect.unreachable();
  }

  sleep(ms: number): Promise<void> {
    return this.world.scheduler.sleep(ms);
  }

  async start(ids: string, thenMs = 3000): Promise<void> {
    await Promise.all([...ids].map((id) => this.machine(id).start()));
    await this.sleep(thenMs);
  }

  async stop(ids: string, how: 'crash' | 'shutDown' = 'crash', thenMs = 3000): Promise<void> {
    await Promise.all([...ids].map((id) => this.machine(id)[how]()));
    await this.sleep(thenMs);
  }

  async append(count: number): Promise<void> {
    await using client = this.cluster.connect('writer');
    await client.partition(PARTITION).appendMany(Array.from({ length: count }, (_, i) => `line ${i}`));
  }

  /** Leaves the missed records to Merkle repair. */
  async dropHints(): Promise<void> {
    await this.sleep(3000);
    for (const { node } of this.cluster.machines) await node?.service.dropHints(undefined, 1);
  }

  recordsOn(id: string): number {
    return this.node(id).replica.store.summary(PARTITION)?.records ?? 0;
  }
}
