/** Scripts of a serial partition's register: its move in an upgrade, and restores that set it apart from the records. */
import {
  decodePacked,
  draftOf,
  encodeDrafts,
  encodeFrame,
  packItems,
  rangeOfCounters,
  type Version,
} from '@mendlog/core';
import {
  BALLOTS_PARTITION,
  ballotsOf,
  emptyBatch,
  encodeBatchState,
  usedKeysOf,
} from '@mendlog/core/extensions';
import { stateKeyOf } from '@mendlog/node/internal';
import { snapshotOf } from '../faults/fault.ts';
import { checkRestore } from '../invariants/serial-restore.ts';
import type { SerialClient } from '../workloads/serial-client.ts';
import type { World } from '../world/world.ts';
import { HEALING_CALLS } from './replica-steps.ts';
import { NO_HEALING, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';
import {
  append,
  clientOf,
  expectOk,
  mentions,
  put,
  refusePublishing,
  SERIAL,
  STORES,
  startRivals,
  startSerial,
  TRIMMED_SERIAL,
} from './serial-steps.ts';

export const REGISTER_SCRIPTS: Scripts = {
  async 'a register that moves keeps the batch that is not yet published'(world) {
    const { s, client } = await startWithSharedBatch(world, SERIAL);
    await expectOk(client.write(append('next')));
    await expectValues(s, client, 'shared,next');
  },

  async 'a drop just after an upgrade does not bring back the shared register'(world) {
    const { s, client } = await startWithSharedBatch(world, TRIMMED_SERIAL);
    await expectOk(client.write(append('dropped')));
    await client.partition.drop();
    await proposeInShared(s, TRIMMED_SERIAL, 'late', 2);
    await expectOk(client.write(append('next')));
    await expectValues(s, client, 'next');
  },

  async 'a restored register that is ahead of the records publishes nothing'(world) {
    const { s, client, restore } = await startBackup(world);
    const endRefusal = refusePublishing(s, 'b', 'lost');
    for (const value of ['lost first', 'lost second']) await expectOk(client.write(append(value)));
    await restore(endRefusal, ballotsOf(SERIAL));
  },

  async 'a restore decides a proposal that was replaced, unless a backup has its successor'(world) {
    const { s, atA, atB, endFaults } = await startRivals(world);
    const endRefusal = s.refuseIf('bc', STORES, (input) => mentions(input, 'replaced'));
    required((await atA.write(append('replaced'))).outcome === 'unknown', 'the proposal was decided');
    const backups = new Map(s.cluster.machines.map((machine) => [machine.id, snapshotOf(world, machine)]));
    await expectOk(atB.write(append('successor')));
    // With every other seed, a's backup has the record, which a scan brings it, but not the later ballot.
    if (world.seed % 2 === 1) {
      await s.node('a').replica.records.scan(SERIAL, rangeOfCounters({ from: 1, to: 9 }), 'ALL');
      await s.sleep(300);
      backups.set('a', snapshotOf(world, s.machine('a')));
    }
    endRefusal();
    endFaults();
    await checkRestore(s, ({ id }) => required(backups.get(id), `${id} has no backup`), {
      mayHaveHole: false,
    });
  },

  async 'a hole that a restore of all nodes leaves is reported'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    // With every other seed, two backups seem to be later than the writes that follow them.
    for (const id of world.seed % 2 === 1 ? 'bc' : '') s.machine(id).clock.offsetMs = 8000;
    await s.sleep(3000);
    const backups = new Map(s.cluster.machines.map((machine) => [machine.id, snapshotOf(world, machine)]));
    const endRefusals = [
      s.refuse('abc', ...HEALING_CALLS),
      s.refuseIf('b', STORES, (input) => mentions(input, 'missed')),
    ];
    for (const value of ['missed', 'kept']) await expectOk(client.write(put(value, value)));
    await s.sleep(300);
    backups.set('b', snapshotOf(world, s.machine('b')));
    for (const end of endRefusals) end();
    await checkRestore(s, ({ id }) => required(backups.get(id), `${id} has no backup`));
  },

  async 'a restored idempotency key counts only if its write has survived'(world) {
    const { s, client, restore } = await startBackup(world);
    const endRefusal = s.refuseIf('b', STORES, (input) => mentions(input, 'lost'));
    await expectOk(client.write({ ...append('lost'), idempotencyKey: 'once' }));
    await restore(endRefusal, usedKeysOf(SERIAL));
  },
};

/** Starts a cluster as format 14 may leave it: a partition's first batch is decided in the shared partition. */
async function startWithSharedBatch(world: World, name: string) {
  const s = await ScriptedCluster.start(world, 'abc', { partitions: [name] });
  // The sweeper cannot list the shared partition, so the register stays there.
  s.refuseIf('abc', ['peer.listKeys'], (input) => !mentions(input, name));
  await proposeInShared(s, name, 'shared', 0);
  return { s, client: clientOf(s, 1) };
}

/** Starts a ballot in the shared partition, and proposes an append that follows a head. */
async function proposeInShared(s: ScriptedCluster, name: string, value: string, head: number): Promise<void> {
  const store = async (key: string, bytes: Uint8Array): Promise<Version> => {
    const drafts = [draftOf({ key, value: bytes })];
    const groups = decodePacked(encodeDrafts([{ partition: BALLOTS_PARTITION, drafts, floor: 0 }]));
    const [outcome] = await s.node('a').replica.quorumWrites.write(groups, { level: 'ALL' });
    const { firstCounter: counter, origin } = required(outcome?.ok && outcome, `${key} is not stored`);
    return { counter, origin };
  };
  const ballot = await store(name, new Uint8Array());
  const version = { counter: head + 1, origin: ballot.origin };
  const run = packItems(name, [encodeFrame({ version, timeMs: 1, value: Buffer.from(value) })]);
  await store(stateKeyOf(name, ballot), encodeBatchState({ ...emptyBatch(head), runs: [run] }));
}

async function expectValues(
  s: ScriptedCluster,
  { partition }: SerialClient,
  expected: string,
): Promise<void> {
  const found = await Array.fromAsync(partition.scan(), ({ value }) => value);
  s.expect('I34', found.join() === expected, `the partition has [${found}] instead of [${expected}]`);
}

/** Backs up a and c now. `restore` backs up b, which must be ahead of them only in `ahead`, and restores all three. */
async function startBackup(world: World) {
  const { s, client } = await startSerial(world, { node: NO_HEALING });
  await s.sleep(3000);
  const early = new Map(s.cluster.machines.map((machine) => [machine.id, snapshotOf(world, machine)]));
  s.refuse('abc', ...HEALING_CALLS);
  const restore = async (endRefusal: () => void, ahead: string): Promise<void> => {
    const isOther = (input: unknown) => !mentions(input, ahead) || mentions(input, SERIAL);
    const endIsolation = s.refuseIf('abc', HEALING_CALLS, isOther);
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
