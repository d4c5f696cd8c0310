/**
 * Restores all nodes, each from a backup of another time, and checks the first partition, which is serial and untrimmed.
 *
 *   I35  it is at some point of its history, or the backups may have a hole and a loss is reported
 *   I34  the repeat of a write with an idempotency key is acknowledged only if the partition then has that write
 */
import { textCodec } from '@mendlog/client';
import { itemsOf, toMendlogError } from '@mendlog/core';
import { type Machine, NO_CHECKS, type NodeObserver } from '../cluster/machine.ts';
import { restored } from '../faults/disk-faults.ts';
import type { Snapshot } from '../faults/fault.ts';
import { atomicWriteOf } from '../workloads/serial-client.ts';
import type { WorkloadContext } from '../workloads/workload.ts';
import { RecordLedger } from './record-ledger.ts';

const ATTEMPTS_MAX = 50;

export async function checkRestore(
  { cluster, monitors }: WorkloadContext,
  backupOf: (machine: Machine) => Snapshot,
  { mayHaveHole = true } = {},
): Promise<void> {
  const { world, machines, scenario } = cluster;
  const [name = ''] = scenario.partitions;
  const monitor = monitors.serial.get(name);
  if (monitor === undefined) throw new TypeError(`${name} is not serial`);
  // A proposal that the undone history had replaced may now be decided, under the version of a record that is gone.
  const ledger = new RecordLedger(world);
  for (const record of monitors.ledger.all(name))
    if (machines.some((machine) => backupOf(machine).disk.holds(record))) ledger.offered(name, record.frame);
  cluster.observeWith(recordingIn(ledger));
  for (const machine of machines) machine.replaceDisk(restored(world, backupOf(machine)));
  await Promise.all(machines.map((machine) => machine.start()));
  const client = cluster.connect('restorer');
  const partition = client.partition(name, { codec: textCodec });
  const scan = (): Promise<string[]> => Array.fromAsync(partition.scan(), ({ version }) => version);
  /** The cluster may still be starting, or be short of capacity. */
  const retried = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    for (let left = ATTEMPTS_MAX; ; left--) {
      try {
        return await call();
      } catch (thrown) {
        if (left === 1) throw thrown;
        await world.scheduler.sleep(200);
      }
    }
  };
  const unrecovered = () => machines.find(({ disk }) => !disk.isInSync)?.id.concat(' is not in sync');
  if (!(await world.eventually('I16', unrecovered))) return;
  const head = await retried(() => partition.head());
  const found = await retried(scan);
  if (!monitor.isInHistory(head, found, ledger.all(name))) {
    const { losses } = await retried(() => client.cluster.losses());
    const ranges = losses.flatMap(({ partitions }) => partitions);
    if (mayHaveHole && ranges.some(({ partitionId, fromId }) => partitionId === name && fromId === null))
      return world.count('hole after a restore');
    world.violated('I35', `after a restore, [${found}] is no state at ${head}`, name);
  }

  const answered: string[] = [];
  for (const { writes, ifHead, idempotencyKey = '' } of monitor.keyedRequests()) {
    const atomic = writes.map((write) => atomicWriteOf(write, ifHead));
    const results = await retried(() =>
      partition.writeAll(atomic, { idempotencyKey }).catch((thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
        return [];
      }),
    );
    answered.push(...results.flatMap(({ version }, i) => (writes[i]?.key === null ? version : [])));
  }
  const stored = await retried(scan);
  for (const version of answered.filter((one) => !stored.includes(one)))
    world.violated('I34', `after a restore, a repeat is acknowledged at ${version}, which is lost`, name);
}

/** Takes the place of the monitors, which assume that nothing acknowledged is ever lost. */
function recordingIn(ledger: RecordLedger): NodeObserver {
  return {
    ...NO_CHECKS,
    stored(_, groups) {
      for (const group of groups) for (const frame of itemsOf(group)) ledger.offered(group.partition, frame);
    },
  };
}
