// Verification and proof under steady writes, with delayed messages and one fault at a time.

import { frame, groupOf } from '@mendlog/test-support/records';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { expect, test } from 'vitest';
import { Cluster } from '../src/cluster/cluster.ts';
import type { Machine } from '../src/cluster/machine.ts';
import { linksBetween } from '../src/faults/fault.ts';
import { Monitors } from '../src/invariants/monitors.ts';
import { SCENARIOS } from '../src/scenario.ts';
import { World } from '../src/world/world.ts';

const PARTITION = 'loose-busy';
const nodeOf = ({ node }: Machine) => node ?? expect.unreachable();

const FAULTS: Record<string, (machine: Machine, cluster: Cluster) => unknown> = {
  'has an extra record': (machine, { machines }) => {
    for (const other of machines) void nodeOf(other).service.setPaused(true);
    return nodeOf(machine).replica.store.apply([groupOf(PARTITION, [frame(5)])], []);
  },
  freezes: ({ process }) => process?.suspend(),
  'has a hung disk': ({ disk }) => disk.hang(),
  'is cut off': ({ id }, { network, scenario }) => network.cut(linksBetween([id], scenario.nodeIds)),
};

const runs = Object.keys(FAULTS).flatMap((fault, i) =>
  Array.from({ length: scaled(1) }, (_, run) => [fault, SEED + 4 * run + i] as const),
);

test.each(runs)('verify: replicas are proven equal until one %s (seed=%i)', async (fault, seed) => {
  const world = new World(seed, false);
  const { scheduler } = world;
  const random = world.randomOf('test');
  const cluster = new Cluster(world, {
    ...SCENARIOS.records(random),
    nodeIds: [...'abcd'],
    node: { replicationFactor: 3, access: 'open' },
    callsMax: 4096,
  });
  cluster.observeWith(new Monitors(cluster));
  cluster.network.degrade({ delayMsMax: 30 });

  const write = async (): Promise<void> => {
    const partition = cluster.connect('client').partition(PARTITION);
    for (let i = 0; ; i++) {
      await Promise.allSettled([partition.append(i), partition.put(`k${random.below(4)}`, i)]);
      await scheduler.sleep(random.below(100));
    }
  };
  const run = async (): Promise<void> => {
    await Promise.all(cluster.machines.map((machine) => machine.start()));
    await scheduler.sleep(2000);
    void write();
    const replicas = cluster.replicasOf(PARTITION);
    const victim = random.of(replicas);
    const { service, replica } = nodeOf(random.of(replicas.filter((machine) => machine !== victim)));
    const verifiedAfterPolls = async (): Promise<number> => {
      for (let i = 0; i < 7; i++) {
        await scheduler.sleep(2000);
        await replica.reportExchange.poll();
      }
      return replica.verifiedTimes.verifiedAtMs(PARTITION) ?? 0;
    };
    expect(await verifiedAfterPolls()).toBeGreaterThan(replica.runtime.wallMs() - 10_000);
    for (let i = 0; i < 12; i++)
      expect(await nodeOf(random.of(cluster.machines)).service.verify()).toMatchObject({
        isEqual: true,
        total: 1,
      });

    await FAULTS[fault]?.(victim, cluster);
    const faultMs = replica.runtime.wallMs();
    await scheduler.sleep(4000);
    expect(await service.verify()).toMatchObject({ isEqual: false });
    expect(await verifiedAfterPolls()).toBeLessThanOrEqual(faultMs);
  };
  await scheduler.drive(run(), 2_000_000);
});
