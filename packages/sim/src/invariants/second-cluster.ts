/**
 * I17: two histories never merge. A majority loses its disks while the other nodes are down, founds a new cluster and
 * takes writes. When the others return, both sides keep exactly their own records.
 */
import type { Cluster } from '../cluster/cluster.js';
import { Disk } from '../cluster/disk.js';

const MERGE_MS = 3000;

export async function checkSecondCluster(cluster: Cluster): Promise<void> {
  const { world, machines, scenario } = cluster;
  const survivor = world.random.of(machines);
  const founders = cluster.othersThan(survivor);
  world.count('second cluster');
  survivor.crash();
  for (const machine of founders) machine.replaceDisk(new Disk(world));
  await Promise.all(founders.map((machine) => machine.start()));
  const [partition = ''] = scenario.partitions;
  await using client = cluster.connect('founder');
  for (
    let attempts = 0;
    !(await client
      .partition(partition)
      .append('new')
      .catch(() => undefined));
    attempts++
  ) {
    if (attempts === 20) return world.violated('I16', 'a majority of empty nodes does not form a cluster');
    await world.scheduler.sleep(500);
  }
  const recordsOf = (disk: Disk): string[] => [
    ...(disk.contents.partitions.get(partition)?.records.keys() ?? []),
  ];
  const before = { old: recordsOf(survivor.disk), new: founders.map(({ disk }) => recordsOf(disk)) };
  await survivor.start(() => {});
  await world.scheduler.sleep(MERGE_MS);
  const after = { old: recordsOf(survivor.disk), new: founders.map(({ disk }) => recordsOf(disk)) };
  if (JSON.stringify(before) !== JSON.stringify(after))
    world.violated('I17', `${survivor.id} has exchanged records with another cluster`, partition);
}
