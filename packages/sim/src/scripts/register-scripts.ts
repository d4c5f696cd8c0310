/** Scripts of a serial partition's register: its move in an upgrade, and restores that set it apart from the records. */
import { BALLOTS_PARTITION, ballotsOf, usedKeysOf } from '@mendlog/core/extensions';
import { snapshotOf } from '../faults/fault.ts';
import { checkRestore } from '../invariants/serial-restore.ts';
import type { World } from '../world/world.ts';
import { HEALING_CALLS } from './replica-steps.ts';
import { NO_HEALING, required, type ScriptedCluster, type Scripts } from './scripted-cluster.ts';
import {
  append,
  expectOk,
  holdMentions,
  mentions,
  put,
  refusal,
  refusePublishing,
  refuseStores,
  releaseToPropose,
  SERIAL,
  STORES,
  startRivals,
  startSerial,
  TRIMMED_SERIAL,
} from './serial-steps.ts';

export const REGISTER_SCRIPTS: Scripts = {
  async 'a register that moves keeps the batch that only one replica has'(world) {
    const { s, atA, atB, end } = await startRivals(world, UPGRADING);
    const endRefusal = refusePublishing(s, 'bc', 'unpublished');
    required((await atA.write(put('key', 'unpublished'))).outcome === 'unknown', 'the batch was published');
    await upgrade(s);
    await atB.write(append('next'));
    endRefusal();
    await end();
  },

  async 'a ballot that starts in the shared partition after its closing is not used'(world) {
    const { s, atA, atB, end } = await startRivals(world, UPGRADING);
    const held = s.holdIf(
      'c',
      'requests',
      ['peer.heads', ...STORES],
      (input): boolean => held.count === 0 && mentions(input, BALLOTS_PARTITION),
    );
    const late = atB.write(put('key', 'late'));
    await s.until("b's ballot is held", () => held.count > 0);
    await upgrade(s);
    await expectOk(atA.write(append('moved')));
    held.release();
    await late;
    await atA.write(append('next'));
    await end();
  },

  async 'a drop just after an upgrade does not bring back the shared register'(world) {
    const { s, atA, atB, end } = await startRivals(world, { ...UPGRADING, partitions: [TRIMMED_SERIAL] });
    // The sweeper cannot list the shared partition, so the register stays there.
    const endRefusal = s.intercept('abc', ['peer.listKeys'], (serve, input) =>
      mentions(input, TRIMMED_SERIAL) ? serve() : Promise.reject(refusal()),
    );
    const held = holdMentions(s, 'responses', ['peer.keys'], 'slow-key');
    const late = atA.write({ writes: [{ key: 'slow-key', value: 'late', expected: null }] });
    await s.until('the evaluation is held', () => held.count > 0);
    await upgrade(s);
    await expectOk(atB.write(put('slow-key', 'new')));
    await atB.partition.drop();
    await releaseToPropose(s, held, 'late', BALLOTS_PARTITION);
    await late;
    await expectOk(atA.write(append('next')));
    endRefusal();
    await end();
  },

  async 'a restored register that is ahead of the records publishes nothing'(world) {
    const { s, client, restore } = await startBackup(world);
    const endRefusal = refusePublishing(s, 'b', 'lost');
    for (const value of ['lost first', 'lost second']) await expectOk(client.write(append(value)));
    await restore(endRefusal, ballotsOf(SERIAL));
  },

  async 'a hole that a restore of all nodes leaves is reported'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    await s.sleep(3000);
    const backups = new Map(s.cluster.machines.map((machine) => [machine.id, snapshotOf(world, machine)]));
    const endRefusals = [
      s.refuse('abc', ...HEALING_CALLS),
      refuseStores(s, 'b', (input) => mentions(input, 'missed')),
    ];
    for (const value of ['missed', 'kept']) await expectOk(client.write(put(value, value)));
    await s.sleep(300);
    backups.set('b', snapshotOf(world, s.machine('b')));
    for (const end of endRefusals) end();
    await checkRestore(s, ({ id }) => required(backups.get(id), `${id} has no backup`));
  },

  async 'a restored idempotency key counts only if its write has survived'(world) {
    const { s, client, restore } = await startBackup(world);
    const endRefusal = refuseStores(s, 'b', (input) => mentions(input, 'lost'));
    await expectOk(client.write({ ...append('lost'), idempotencyKey: 'once' }));
    await restore(endRefusal, usedKeysOf(SERIAL));
  },
};

const UPGRADING = { upgradeMs: Number.POSITIVE_INFINITY };

/** Ends the upgrade, and waits until a knows that the shared partition is closed. */
async function upgrade(s: ScriptedCluster): Promise<void> {
  required(s.monitors.ledger.all(BALLOTS_PARTITION).length > 0, 'the shared partition is not in use');
  for (const machine of s.cluster.machines) machine.upgradeMs = 0;
  await s.until('the shared partition is closed', () =>
    s.node('a').replica.catalog.exists(BALLOTS_PARTITION),
  );
}

/** Backs up a and c now. `restore` backs up b, which must be ahead of them only in `ahead`, and restores all three. */
async function startBackup(world: World) {
  const { s, client } = await startSerial(world, { node: NO_HEALING });
  await s.sleep(3000);
  const early = new Map(s.cluster.machines.map((machine) => [machine.id, snapshotOf(world, machine)]));
  s.refuse('abc', ...HEALING_CALLS);
  const restore = async (endRefusal: () => void, ahead: string): Promise<void> => {
    const endIsolation = s.intercept('abc', HEALING_CALLS, (serve, input) =>
      mentions(input, ahead) && !mentions(input, SERIAL) ? serve() : Promise.reject(refusal()),
    );
    await s.repair('a', ahead);
    await s.sleep(300);
    const late = snapshotOf(world, s.machine('b'));
    const isAhead = (name: string) =>
      late.disk.flushed.head(name) > (early.get('a')?.disk.flushed.head(name) ?? 0);
    required(isAhead(ahead) && !isAhead(SERIAL), `b is not ahead only in ${ahead}`);
    endRefusal();
    endIsolation();
    await checkRestore(s, ({ id }) => (id === 'b' ? late : required(early.get(id), `${id} has no backup`)), {
      mayHaveHole: false,
    });
  };
  return { s, client, restore };
}
