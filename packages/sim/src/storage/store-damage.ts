/** Corrupts a block store, one place at a time, and heals it as the scrub and a peer would. */

import { type IntegrityFinding, packItems } from '@mendlog/core';
import type { BlockStore } from '@mendlog/storage/engine';
import type { Random } from '../world/random.ts';
import { textOf } from './compare-stores.ts';
import { withFlippedBit } from './sim-drive.ts';
import type { StoreRig } from './store-rig.ts';

const ROW_TABLES = ['metadata', 'metadata copy', 'blocks', 'blocks copy', 'segments', 'spans', 'puts'];
/** The length of the copy of the row key at the start of a small block's row. Damage there must heal without a peer. */
const KEY_COPY_BYTES = 16;
/** The record source that marks a repair from a peer. No random write uses it, so the two cannot be confused. */
const FROM_PEER = { purgedTo: 0 };

export function findingsOf(store: BlockStore): IntegrityFinding[] {
  return Array.from({ [Symbol.iterator]: () => store.integrity.checkSteps() }).flatMap(
    ({ findings }) => findings,
  );
}

/**
 * Flips a bit in a random database row. To corrupt a key it first crashes the store, since only startup verifies the
 * order of keys.
 */
export function damageRow(rig: StoreRig): void {
  const random = rig.world.randomOf('store');
  const part = random.of(['key', 'value'] as const);
  if (part === 'key') rig.crash();
  // Spare the `appends` table if the disk may fill up. Trimmed blocks may then be deleted early, and an append key that
  // is in neither its block nor its row is lost.
  const tables = [
    ...ROW_TABLES,
    ...(part === 'key' ? ['contents'] : []),
    ...(rig.mayFillUp ? [] : ['appends', 'appends']),
  ];
  if (rig.volume.database.flipBit(random.of(tables), part, random) === undefined) return;
  rig.damage = 'row';
  rig.note(`corrupt row ${part}`);
}

export function damageBlock(rig: StoreRig): void {
  const { world, volume } = rig;
  const random = world.randomOf('store');
  const names = volume.files.names('.segment');
  const kind =
    names.length === 0
      ? 'small block'
      : random.of(['small block', 'flipped', 'flipped', 'truncated', 'missing', 'unreadable'] as const);
  rig.damage = 'block';
  rig.mayHaveMoved = true;
  rig.note(`corrupt block: ${kind}`);
  if (kind === 'small block') {
    if ((volume.database.flipBit('contents', 'value', random) ?? KEY_COPY_BYTES) < KEY_COPY_BYTES)
      rig.damage = 'row';
  } else if (kind === 'unreadable') for (const name of names) volume.files.unreadable.add(name);
  else volume.files.damage(random.of(names), (bytes) => damagedFile(bytes, kind, random));
  if (volume.compresses || (kind !== 'flipped' && kind !== 'small block') || random.chance(0.5)) return;
  const { length } = findingsOf(rig.store);
  if (length > 1) world.violated('I22', `a flipped bit has cost ${length} uncompressed records`);
}

export function damagedFile(
  bytes: Buffer,
  kind: 'flipped' | 'truncated' | 'missing',
  random: Random,
): Buffer | undefined {
  if (kind === 'missing') return undefined;
  return kind === 'flipped' ? withFlippedBit(bytes, random) : bytes.subarray(0, random.below(bytes.length));
}

/** Ends all faults of the drive, then scrubs and repairs the store until nothing on it is corrupt. */
export async function heal(rig: StoreRig): Promise<void> {
  const { world, volume, mirror } = rig;
  // Only a damaged block may need a peer.
  const hasPeer = rig.damage === 'block' && volume.files.unreadable.size === 0;
  Object.assign(rig.condition, { failureRate: 0, isFull: false, slowMsMax: 0 });
  volume.files.unreadable.clear();
  rig.note('healing');
  const attempt = async (): Promise<string | undefined> => {
    const { store } = rig;
    await store.deleteHints(store.hints({ limit: 1000 }).filter(({ isDamaged }) => isDamaged && hasPeer));
    await store.cleaned();
    // The damage may be in a file that the running checkpoint has just written.
    await store.checkpoint();
    const findings = findingsOf(store);
    for (const finding of findings) {
      if (finding.kind === 'index' && rig.damage !== 'row') world.violated('I22', finding.what);
      if (finding.kind !== 'record' || !hasPeer) continue;
      const { partition, version } = finding;
      await store.apply(
        [packItems(partition, mirror.flushed.readVersions(partition, [version], 1))],
        [],
        FROM_PEER,
      );
      world.count('record repaired');
    }
    await store.checkpoint();
    return findings.length > 0 ? `the scrub finds ${textOf(findings[0])}` : undefined;
  };
  await world.eventually('I22', () => attempt().catch((cause: unknown) => `a call fails: ${cause}`), 15_000);
  rig.damage = undefined;
}
