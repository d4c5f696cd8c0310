// A scripted cluster with a healing history, for tests that make their own assertions.

import { SEED } from '@mendlog/test-support/seed';
import { ScriptedCluster as Base, type Settings } from '../src/scripts/scripted-cluster.ts';
import { World } from '../src/world/world.ts';

export const PARTITION = 'loose-logs';

export class ScriptedCluster extends Base {
  constructor(ids: string, node: Settings['node'] = {}) {
    super(new World(SEED, false), ids, { simulation: 'proof', node: { scrub: { pauseMs: 3000 }, ...node } });
  }

  run(script: () => Promise<void>): Promise<unknown> {
    return this.world.scheduler.drive(script(), 5_000_000);
  }

  async append(count: number): Promise<void> {
    await using client = this.cluster.connect('writer');
    await client.partition(PARTITION).appendAll(Array.from({ length: count }, (_, i) => `line ${i}`));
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
