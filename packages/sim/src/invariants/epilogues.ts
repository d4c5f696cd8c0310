/**
 * Epilogues: scripted tests at the end of a run, on the healed cluster. Their faults go beyond those under which the
 * other invariants hold.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { Disk, recordName, type StoredRecord } from '../cluster/disk.ts';
import { versionOf } from '../workloads/recorder.ts';

const MERGE_MS = 3000;
/** Time for a node and its peers to save what they have seen of each other's stores. */
const SAVE_MS = 3000;
/**
 * How long a replica delays its repair responses: just less than a repair job waits for one peer before it moves on.
 */
const STALL_MS = 950;

/**
 * Checks I17: two clusters never merge their data. Two of three nodes lose their disks while the third is down, and accept
 * no write until the third starts empty too. When it gets its old disk back, both sides keep exactly their own records.
 */
export async function checkSecondCluster(cluster: Cluster): Promise<void> {
  const { world, machines, scenario } = cluster;
  const [partition = ''] = scenario.partitions;
  const survivor = world.randomOf('epilogue').of(machines);
  const founders = cluster.othersThan(survivor);
  survivor.crash();
  for (const machine of founders) machine.replaceDisk(new Disk(world));
  await Promise.all(founders.map((machine) => machine.start()));
  await using client = cluster.connect('founder');
  const append = (): Promise<string | undefined> =>
    client
      .partition(partition)
      .append('new')
      .then(
        () => undefined,
        () => 'a cluster of empty nodes takes no write',
      );
  await world.scheduler.sleep(MERGE_MS);
  if ((await append()) === undefined)
    world.violated('I17', `a cluster was founded without ${survivor.id}`, partition);
  const { disk: kept } = survivor;
  survivor.disk = new Disk(world);
  await survivor.start();
  if (!(await world.eventually('I16', append))) return;
  survivor.crash();
  survivor.disk = kept;
  // Let the write reach both of the others.
  await world.scheduler.sleep(MERGE_MS);
  const records = (): string =>
    JSON.stringify(
      machines.map(({ disk }) => [...(disk.contents.partitions.get(partition)?.records.keys() ?? [])]),
    );
  const before = records();
  await survivor.start(() => {});
  await world.scheduler.sleep(MERGE_MS);
  if (records() !== before)
    world.violated('I17', `${survivor.id} has exchanged records with another cluster`, partition);
}

/** I16: a record that is corrupt on all replicas does not keep a node from recovering its lost disk. */
export async function checkLostRecord(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const partition = 'spoiled';
  const replicas = cluster.replicasOf(partition);
  await using client = cluster.connect('spoiler');
  const records: StoredRecord[] = [];
  const put = async (): Promise<string | undefined> => {
    const result = await client
      .partition(partition)
      .put(`${records.length}`, 0, { consistency: 'ALL' })
      .catch(() => undefined);
    if (result !== undefined) records.push({ partition, version: versionOf(result.version) });
    return records.length < 2 ? 'puts at ALL fail' : undefined;
  };
  await world.eventually('I16', put);
  const [lost, kept] = records;
  if (lost === undefined || kept === undefined) return;
  for (const { disk } of replicas) disk.corrupt.set(recordName(lost), lost);
  const machine = world.randomOf('epilogue').of(replicas);
  machine.replaceDisk(new Disk(world));
  await machine.start();
  await world.eventually('I16', () =>
    machine.disk.isInSync && machine.disk.holds(kept) ? undefined : `${machine.id} has not recovered`,
  );
}

/**
 * Checks I13: a node that restarts on a store that has since been replaced detects the rollback and recovers, even if
 * the replacement store had lost its generation number.
 */
export async function checkOldStore(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const machine = world.randomOf('epilogue').of(cluster.machines);
  const runOn = async (disk: Disk): Promise<void> => {
    machine.replaceDisk(disk);
    await machine.start();
    await world.eventually('I16', () => (disk.isInSync ? undefined : `${machine.id} has not recovered`));
    await world.scheduler.sleep(SAVE_MS);
  };
  await runOn(new Disk(world));
  const old = new Disk(world, machine.disk);
  const { storeId } = old.meta;
  await runOn(new Disk(world));
  const successor = new Disk(world, machine.disk);
  successor.meta.seen = undefined;
  await runOn(successor);
  await runOn(old);
  if (old.meta.storeId === storeId) world.violated('I13', `${machine.id} has not noticed its rollback`);
}

/**
 * Checks I20 for a repair job that is delayed at one replica while a membership change ends. The job must not go on to
 * refill the next node, which is not a replica of the partition any more.
 */
export async function checkLateJob(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const partition = 'shrinking';
  const [leader, kept, former] = cluster.replicasOf(partition);
  if (!leader?.node || !kept?.observer || !former) throw new TypeError('it needs three running replicas');
  const { observer } = kept;
  const serving = observer.serving.bind(observer);
  observer.serving = (machine, handlers) => {
    serving(machine, handlers);
    const { sides } = handlers.peer;
    const stalled: typeof sides = async (input, caller) => {
      const response = await sides(input, caller);
      await machine.process?.pause(STALL_MS);
      return response;
    };
    Object.assign(handlers.peer, { sides: stalled });
  };
  await kept.shutDown();
  await kept.start();
  await using client = cluster.connect('shrinker');
  const succeed = (call: () => Promise<unknown>): Promise<boolean> =>
    world.eventually('I16', () => call().then(() => undefined, String));
  await succeed(() => client.partition(partition).put('key', 0, { consistency: 'ALL' }));
  let isMoving = true;
  void succeed(() => client.cluster.change({ replicationFactor: 2 })).then(() => {
    isMoving = false;
  });
  while (isMoving) {
    await world.scheduler.sleep(world.randomOf('epilogue').below(STALL_MS));
    await leader.node.replica.antiEntropy.queue(partition, 'manual');
  }
  await world.scheduler.sleep(5 * STALL_MS);
  if (former.disk.contents.partitions.get(partition)?.records.size)
    world.violated('I20', `${former.id} has records of a partition that is placed elsewhere`, partition);
}
