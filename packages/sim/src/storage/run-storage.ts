/**
 * The `storage` simulation: one block store, concurrent calls, and every fault of a drive.
 *
 *   calls, shrinks, crashes and corruption --> healing --> a shrink that fills the disk
 *     --> a damaged journal, or reclaiming space on a full disk
 */

import type { World } from '../world/world.ts';
import { textOf } from './compare-stores.ts';
import { STORE_PARTITIONS } from './store-calls.ts';
import { damageBlock, damagedFile, damageRow, findingsOf, heal } from './store-damage.ts';
import { StoreRig } from './store-rig.ts';

/** The bytes that an uncompressed block with a single record takes in addition to the record's frame. */
const RECORD_OVERHEAD_BYTES = 32;

export async function runStorage(world: World): Promise<void> {
  const { scheduler } = world;
  const random = world.randomOf('store');
  // A run has either version collisions or corrupt blocks. A corrupt record's hash is unknown, so it could wrongly lose
  // to another record of the same version.
  const hasCollisions = random.chance(0.25);
  const rig = new StoreRig(world, hasCollisions);
  const often = (weight: number): number => (random.chance(0.7) ? weight : 0);
  const weights = {
    write: 50,
    other: random.of([4, 15]),
    check: 2,
    crash: often(4),
    shutdown: often(0.5),
    drive: often(3),
    renew: often(0.3),
    shrink: often(4),
    row: often(1),
    block: hasCollisions ? 0 : often(1.5),
  };
  rig.check();
  for (let steps = random.between(60, 250); steps > 0 && world.violations.length === 0; steps--) {
    await step(rig, random.weighted(weights));
    await scheduler.sleep(random.unit() * random.of([0, 2, 10, 10, 30, 300]));
  }
  if (world.violations.length > 0) return;
  await heal(rig);
  rig.check();
  await shrinkOnTightDisk(rig);
  await (random.chance(0.4) ? damageJournal(rig) : reclaimSpace(rig));
}

async function step(
  rig: StoreRig,
  kind: 'write' | 'other' | 'check' | 'crash' | 'shutdown' | 'drive' | 'renew' | 'shrink' | 'row' | 'block',
): Promise<void> {
  const random = rig.world.randomOf('store');
  switch (kind) {
    case 'write':
      return void rig.write();
    case 'other':
      return void rig.calls.other(rig.store).catch((cause: unknown) => rig.failed(cause));
    case 'check':
      return rig.check();
    case 'crash':
      if (random.chance(0.5)) await untilDelicate(rig);
      rig.crash();
      return rig.check();
    case 'shutdown':
      await rig.store.close();
      rig.crash();
      return rig.check();
    case 'drive':
      Object.assign(rig.condition, {
        failureRate: random.of([0, 0, 0.05, 0.3]),
        isFull: rig.mayFillUp && random.chance(0.25),
        slowMsMax: random.of([0, 0, 40]),
      });
      return rig.world.trace.note('fault', textOf(rig.condition));
    case 'shrink':
      return void rig.shrink();
    case 'renew':
      await heal(rig);
      rig.mirror.meta.storeId = random.uuid();
      return await rig.store.deleteJobs([]);
    default:
      if (rig.damage !== undefined) await heal(rig);
      else if (kind === 'row') damageRow(rig);
      else damageBlock(rig);
  }
}

/** Makes calls for a while, until a file has just been deleted or replaced, or a write has just failed. */
async function untilDelicate(rig: StoreRig): Promise<void> {
  const { counts, scheduler } = rig.world;
  const random = rig.world.randomOf('store');
  const event = random.of(['file deleted', 'file deleted', 'database shrunk', 'call failed: DISK_FAILED']);
  for (let left = 40, before = counts[event]; left > 0 && counts[event] === before; left--) {
    if (random.chance(0.15)) await step(rig, random.of(['write', 'other']));
    await scheduler.sleep(2);
  }
}

/**
 * Checks that a disk with space for writes before and after a database shrink does not refuse them during the shrink.
 */
async function shrinkOnTightDisk(rig: StoreRig): Promise<void> {
  const { world, volume } = rig;
  const refusals = (): number => world.counts['call failed: DISK_FULL'] ?? 0;
  await rig.shrink();
  const before = refusals();
  volume.database.hasLargeCopies = true;
  const shrunk = rig.shrink();
  if (world.randomOf('store').chance(0.5))
    await rig.store.checkpoint().catch((cause: unknown) => rig.failed(cause));
  for (let writes = world.randomOf('store').between(1, 8); writes > 0; writes--) await rig.write();
  await shrunk;
  volume.database.hasLargeCopies = false;
  if (refusals() > before) world.violated('I22', 'a shrink has made the disk refuse a write');
  await rig.store.checkpoint();
  rig.check();
}

/** Damages the journal, and checks that the store either still has everything or reports a possible loss. */
async function damageJournal(rig: StoreRig): Promise<void> {
  const random = rig.world.randomOf('store');
  for (let writes = random.between(1, 6); writes > 0; writes--) await rig.write();
  rig.crash();
  rig.damage = 'journal';
  const { files } = rig.volume;
  const kind = random.weighted({ flipped: 6, truncated: 2, missing: 1 });
  files.damage(random.of(files.names('journal')), (bytes) => {
    // The last commits are near the start.
    const end = random.of([1500, bytes.length]);
    const start = damagedFile(bytes.subarray(0, end), kind, random);
    return start && kind === 'flipped' ? Buffer.concat([start, bytes.subarray(end)]) : start;
  });
  const findings = findingsOf(rig.store);
  if (findings.length > 0)
    rig.world.violated('I22', `after a damaged journal, the scrub finds ${textOf(findings[0])}`);
  rig.note(rig.hasReportedLoss ? 'journal loss reported' : 'journal damage harmless');
  if (!rig.hasReportedLoss) rig.check();
}

/** Fills the disk, as another program might. Checks that dropping partitions still works and frees their space. */
async function reclaimSpace(rig: StoreRig): Promise<void> {
  const { world, volume, mirror, store } = rig;
  const { files, database, settings } = volume;
  files.capacityBytes = files.bytes() + 6 * settings.checkpointBytes;
  await world.scheduler.sleep(2000);
  for (let writes = world.randomOf('store').below(20); writes > 0; writes--) await rig.write();
  files.capacityBytes = files.bytes();
  for (const partition of STORE_PARTITIONS) {
    await store.handover.discard(partition);
    const liveBytes = mirror.flushed
      .partitions()
      .reduce((sum, { bytes, records }) => sum + bytes + RECORD_OVERHEAD_BYTES * records, 0);
    // Dead records may take up half of a block and, while the disk has free space, part of a file.
    const bytesMax = liveBytes === 0 ? 0 : 2.1 * liveBytes + settings.checkpointBytes + settings.blockBytes;
    await world.eventually('I22', () =>
      files.bytes('.segment') > bytesMax
        ? `${files.bytes('.segment')} bytes of files hold ${liveBytes}`
        : undefined,
    );
    await world.scheduler.sleep(1500);
    rig.check();
  }
  await store.deleteHints(store.hints({ limit: 1000 }));
  await world.eventually('I22', () => {
    const [name] =
      [...database.tables].find(([table, { length }]) => length > (table.startsWith('metadata') ? 2 : 0)) ??
      [];
    return name && `an empty store has rows in the table ${name}`;
  });
  rig.note('space reclaimed');
}
