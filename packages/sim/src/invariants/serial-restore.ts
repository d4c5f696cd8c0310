/**
 * Restores all nodes, each from a backup of another time, and checks the first partition, which is serial and untrimmed.
 *
 *   I35  it is at some point of its history
 *   I34  the repeat of a write with an idempotency key is acknowledged only if the partition then has that write
 */
import { textCodec } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import type { Machine } from '../cluster/machine.js';
import { restored } from '../faults/disk-faults.js';
import type { Snapshot } from '../faults/fault.js';
import { atomicWriteOf } from '../workloads/serial-client.js';
import type { WorkloadContext } from '../workloads/workload.js';

export async function checkRestore(
  { cluster, monitors }: WorkloadContext,
  backupOf: (machine: Machine) => Snapshot,
): Promise<void> {
  const { world, machines, scenario } = cluster;
  const [name = ''] = scenario.partitions;
  const monitor = monitors.serial.get(name);
  if (monitor === undefined) throw new TypeError(`${name} is not serial`);
  const isInHistory = monitor.rewinding();
  for (const machine of machines) machine.replaceDisk(restored(world, backupOf(machine)));
  await Promise.all(machines.map((machine) => machine.start()));
  const partition = cluster.connect('restorer').partition(name, { codec: textCodec });
  const scan = async (): Promise<string[]> => {
    const versions: string[] = [];
    for await (const { version } of partition.scan()) versions.push(version);
    return versions;
  };
  let head = 0;
  const isBack = await world.eventually('I16', async () => {
    if (!machines.every(({ disk }) => disk.isInSync)) return 'a restored node is not in sync';
    return await partition.head().then((found) => void (head = found), String);
  });
  if (!isBack) return;
  const found = await scan();
  if (!isInHistory(head, found))
    world.violated('I35', `after a restore, [${found}] is no state at ${head}`, name);

  const answered: string[] = [];
  for (const { writes, ifHead, idempotencyKey = '' } of monitor.keyedRequests()) {
    const atomic = writes.map((write) => atomicWriteOf(write, ifHead));
    const results = await partition.writeAll(atomic, { idempotencyKey }).catch((thrown: unknown) => {
      if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
      return [];
    });
    answered.push(...results.flatMap(({ version }, i) => (writes[i]?.key === null ? version : [])));
  }
  const stored = await scan();
  for (const version of answered.filter((one) => !stored.includes(one)))
    world.violated('I34', `after a restore, a repeat is acknowledged at ${version}, which is lost`, name);
}
