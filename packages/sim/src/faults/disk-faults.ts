/**
 * Slow, full, corrupt and lost disks, restores and rollbacks. They stay within what Mendlog promises to survive: a node
 * loses data only while all others are in sync, and every record keeps an intact copy.
 */

import { majorityOf } from '@mendlog/core/quorum';
import { hasPassed } from '@mendlog/core/repair';
import type { Cluster } from '../cluster/cluster.ts';
import { Disk, recordName, type StoredRecord } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import { BlockVolume } from '../storage/block-volume.ts';
import { withFlippedBit } from '../storage/sim-drive.ts';
import { findingsOf } from '../storage/store-damage.ts';
import { SimProcess } from '../world/process.ts';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { canTakeOut, type Fault, type FaultContext, isolate, lasting, type Snapshot } from './fault.ts';
import type { DATA_LOSS_FAULTS } from './fault-kinds.ts';

type DiskFaultKind =
  'slow disk' | 'hung disk' | 'disk full' | 'corrupt records' | (typeof DATA_LOSS_FAULTS)[number];

export const diskFaults: Record<DiskFaultKind, Fault> = {
  'slow disk'(context) {
    const { disk } = context.machine;
    return lasting(context, () => {
      disk.slowMsMax = context.random.of([80, 400, 2000]);
      return () => void Object.assign(disk, { slowMsMax: 0 });
    });
  },

  'hung disk': (context) => lasting(context, () => context.machine.disk.hang()),

  'disk full'(context) {
    const { disk } = context.machine;
    return lasting(context, () => {
      disk.isFull = true;
      disk.fillings++;
      return () => void Object.assign(disk, { isFull: false });
    });
  },

  /**
   * Corrupts stored records. It prefers records that some replica lacks, because a wrong response about those does
   * harm.
   */
  async 'corrupt records'({ cluster, random, when, begin }) {
    const { trace } = cluster.world;
    for (let left = random.between(2, 6); left > 0; left--) {
      const isScarce = random.chance(0.7);
      const corruptOne = (): boolean => {
        const machine = random.of(cluster.members);
        const candidates = recordsOf(machine.disk).filter((record) => {
          const { intact, others } = copiesOf(cluster, machine, record);
          return intact > 0 && others - intact < majorityOf(others + 1) && (!isScarce || intact < others);
        });
        if (candidates.length === 0 || !cluster.members.every(({ disk }) => disk.isInSync)) return false;
        if (cluster.membership.move !== undefined) return false;
        if (cluster.scenario.hasBlockStore) return flipBitOfBlock(cluster, machine, random);
        const record = random.of(candidates);
        machine.disk.corrupt.set(recordName(record), record);
        trace.note('fault', `${recordName(record)} is corrupt on ${machine.id}`);
        return true;
      };
      if (!(await when(corruptOne))) return;
      begin();
    }
  },

  'disk lost': (context) => loseData(context, () => new Disk(context.cluster.world)),

  restore: (context) => loseData(context, () => restored(context.cluster.world, anySnapshot(context))),

  /**
   * Puts a node back on an old snapshot of its disk, which its peers have to detect. If none of them has seen a later
   * state of that disk, or the network is faulty, this acts as an operator who passes `--recover`.
   */
  rollback: (context) =>
    context.exclusively(async () => {
      const { cluster, machine, begin } = context;
      if (!cluster.members.every(({ isRunning }) => isRunning) || !canLoseData(cluster, machine)) return;
      begin();
      const disk = copyOf(cluster.world, anySnapshot(context));
      const { storeId, runs, changes } = disk.meta;
      const isNoticed = cluster.othersThan(machine).some((other) => {
        const seen = other.disk.meta.seen?.peers[machine.id];
        return (
          seen !== undefined &&
          (seen.storeId === storeId ? !hasPassed(runs, changes, seen) : disk.meta.seen?.storeId === storeId)
        );
      });
      disk.isStale = true;
      if (!isNoticed || !cluster.network.isHealthy) disk.renew();
      else cluster.world.count('rollback without --recover');
      machine.replaceDisk(disk);
      await machine.start();
    }),

  /** Corrupts one metadata table: its checksums fail at the next start, and the store discards what they cover. */
  'corrupt metadata': (context) =>
    loseData(context, () => {
      const { world } = context.cluster;
      const disk = new Disk(world, context.machine.disk);
      const { meta, contents } = disk;
      const table = context.random.of([
        'catalog',
        'recovery marker',
        'runs',
        'peers',
        'jobs',
        'tokens',
        'clock',
      ]);
      world.trace.note('fault', `the ${table} metadata is corrupt`);
      if (table === 'catalog') contents.catalog.clear();
      if (table === 'recovery marker') contents.voteNote = undefined;
      if (table === 'runs') meta.runs = [];
      if (table === 'peers') meta.seen = undefined;
      if (table === 'jobs') contents.jobs.clear();
      if (table === 'tokens') Object.assign(meta, { tokens: [], areTokensPartial: true });
      if (table === 'clock') meta.trustedMs = undefined;
      if (['catalog', 'recovery marker', 'runs'].includes(table)) disk.renew();
      return disk;
    }),
};

/**
 * Replaces a node's disk with `replacement()` and restarts it, at a moment when the cluster can survive that.
 *
 * It prefers a moment when only a bare majority, including this node, holds some record, and then often isolates
 * another holder. This node and those that lack the record would then be a majority. It may also slow the other disks,
 * so that the node is back before they have flushed the writes that it acknowledged.
 */
async function loseData(context: FaultContext, replacement: () => Disk): Promise<void> {
  const { cluster, random, machine, when, begin, over } = context;
  const { scheduler } = cluster.world;
  const others = cluster.othersThan(machine);
  const slowed = random.chance(0.3) ? others.filter(() => random.chance(0.7)).map(({ disk }) => disk) : [];
  const patientUntilMs = scheduler.nowMs + random.of([0, 500, 3000]);
  for (const disk of slowed) disk.slowMsMax = 1000;
  let holder: Machine | undefined;
  const isPossible = (): boolean => {
    if (!canTakeOut(cluster, machine) || !canLoseData(cluster, machine)) return false;
    const scarce = recordsOf(machine.disk).find((record) => {
      const { intact, others } = copiesOf(cluster, machine, record);
      return intact > 0 && intact < majorityOf(others + 1);
    });
    holder = others.find(({ disk }) => scarce !== undefined && disk.holds(scarce));
    if (holder === undefined && scheduler.nowMs < patientUntilMs) return false;
    begin();
    machine.replaceDisk(replacement());
    return true;
  };
  if (await when(isPossible)) {
    await scheduler.sleep(random.below(random.of([20, 120, 1000])));
    const starting = machine.start();
    await scheduler.sleep(random.below(random.of([1, 30, 300])));
    const reconnect = random.chance(0.6) ? isolate(cluster, holder ?? random.of(others)) : undefined;
    await over;
    reconnect?.();
    await starting;
  }
  for (const disk of slowed) disk.slowMsMax = 0;
}

/** Restarts a node with a flipped bit in a segment file, unless that would cost too many copies of a record. */
function flipBitOfBlock(cluster: Cluster, machine: Machine, random: Random): boolean {
  const { world } = cluster;
  const { disk } = machine;
  const names = disk.volume?.files.names('.segment') ?? [];
  if (names.length === 0 || !canTakeOut(cluster, machine)) return false;
  machine.crash();
  const damaged = new BlockVolume(world, disk.volume);
  damaged.files.damage(random.of(names), (bytes) => withFlippedBit(bytes, random));
  const process = new SimProcess(world, 'probe');
  const probe = new BlockVolume(world, damaged).open({
    process,
    condition: disk,
    store: disk.storeOptions,
    hasPeers: false,
    onLoss() {},
    onCommand() {},
  });
  const corrupt = findingsOf(probe).filter((finding) => finding.kind === 'record');
  process.exit();
  const isSurvivable = corrupt.every((record) => {
    const { intact, others } = copiesOf(cluster, machine, record);
    return intact > 0 && others - intact < majorityOf(others + 1);
  });
  if (isSurvivable) {
    Object.assign(disk, { volume: damaged, hasFlippedBits: true });
    for (const record of corrupt) disk.corrupt.set(recordName(record), record);
    world.trace.note('fault', `${corrupt.map(recordName)} are corrupt on ${machine.id}`);
  }
  void machine.start();
  return isSurvivable;
}

function canLoseData(cluster: Cluster, machine: Machine): boolean {
  const others = cluster.othersThan(machine).map(({ disk }) => disk);
  const isSafeElsewhere = (record: StoredRecord): boolean =>
    others.some((disk) => disk.holds(record) && !disk.isCorrupt(record));
  const tokens = others.flatMap(({ meta }) => meta.tokens ?? []);
  return (
    cluster.members.includes(machine) &&
    others.every(
      (disk) =>
        disk.isInSync && [...disk.corrupt.values()].every((one) => !disk.holds(one) || isSafeElsewhere(one)),
    ) &&
    (machine.disk.meta.tokens ?? []).every(({ id, revoked }) =>
      tokens.some((one) => one.id === id && one.revoked === revoked),
    )
  );
}

function anySnapshot({ random, machine, snapshots }: FaultContext): Snapshot {
  return random.of(snapshots.get(machine) ?? []);
}

function copyOf(world: World, { disk }: Snapshot): Disk {
  const copy = new Disk(world, disk);
  // Snapshots come from a healthy medium.
  copy.corrupt.clear();
  return copy;
}

/** Returns the data directory that restoring a backup creates. */
export function restored(world: World, snapshot: Snapshot): Disk {
  const disk = copyOf(world, snapshot);
  disk.renew();
  disk.sideFiles.clear();
  Object.assign(disk.meta, { isRenewed: false, backupMs: snapshot.takenMs, trustedMs: undefined });
  return disk;
}

function recordsOf({ contents }: Disk): StoredRecord[] {
  return [...contents.partitions].flatMap(([partition, { records }]) =>
    [...records.values()].map(({ version }) => ({ partition, version })),
  );
}

/** How many other replicas there are, and how many of them have an intact copy. */
function copiesOf(
  cluster: Cluster,
  machine: Machine,
  record: StoredRecord,
): { others: number; intact: number } {
  const others = cluster.currentReplicasOf(record.partition).filter((one) => one !== machine);
  const intact = others.filter(({ disk }) => disk.holds(record) && !disk.isCorrupt(record));
  return { others: others.length, intact: intact.length };
}
