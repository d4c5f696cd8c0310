/** Scripts of a register's acceptors, which get proposals late or lose their disks, and of an owner's own reads. */
import { formatVersion } from '@mendlog/core';
import { ballotsOf } from '@mendlog/core/extensions';
import { Disk } from '../cluster/disk.ts';
import type { SerialCall, SerialRequest } from '../invariants/serial-call.ts';
import { delay, HEALING_CALLS } from './replica-steps.ts';
import { NO_HEALING, required, type ScriptedCluster, type Scripts } from './scripted-cluster.ts';
import {
  append,
  expectOk,
  holdMentions,
  IDLE_MS,
  mentions,
  put,
  SERIAL,
  startRivals,
  startSerial,
  TRIMMED_SERIAL,
} from './serial-steps.ts';

const PUTS = ['peer.store', 'peer.propose'] as const;
const isLate = (input: unknown): boolean => mentions(input, 'late');

export const ACCEPTOR_SCRIPTS: Scripts = {
  async 'a takeover reads the states only of replicas that have its ballot'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    await expectOk(atB.write(append('at b')));
    const held = holdMentions(s, 'requests', ['peer.accept'], 'late');
    const late = atB.write(put('key', 'late'));
    await s.until('the proposal is held', () => held.count > 0);
    const ends = [
      s.intercept('bc', ['peer.accept'], (serve) => serve()),
      s.refuse('c', ...PUTS),
      s.intercept('b', ['peer.listKeys', 'peer.keys', 'peer.promise'], (serve) => s.sleep(300).then(serve)),
    ];
    required(await atA.head(), 'a has not taken over');
    await expectOk(atA.write(append('new')));
    held.release();
    await late;
    for (const endFault of ends) endFault();
    await end();
  },

  async 'a replica reports its states only once those that it has accepted are flushed'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    await expectOk(atB.write(append('at b')));
    const held = holdMentions(s, 'requests', ['peer.accept'], 'late');
    const late = atB.write(put('key', 'late'));
    await s.until('the proposal is held', () => held.count > 0);
    const endRefusal = s.refuse('b', 'peer.promise');
    // The proposal passes the check while the ballot is being flushed, and its own flush is slow.
    const stop = s.intercept('c', PUTS, async (serve) => {
      stop();
      const storing = serve();
      held.release();
      const stored = await storing;
      void s.sleep(300).then(s.machine('c').disk.hang());
      return stored;
    });
    required(await atA.head(), 'a has not taken over');
    await expectOk(atA.write(append('new')));
    await late;
    endRefusal();
    await end();
  },

  async 'a peer stores no records for an owner that has not flushed its state'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    await s.sleep(50);
    const ends = [s.machine('a').disk.hang(), s.refuseIf('c', ['peer.accept'], isLate)];
    const late = client.write(put('key', 'late'));
    await s.until('b has the proposal', () => holdersOfState(s, 'late') === 'b');
    await s.stop('ab', 'crash', 0);
    for (const end of ends) end();
    await late;
    await s.start('a');
    await expectOk(client.write(append('new')));
    await s.start('b');
    await s.repair('a', SERIAL);
    s.checkHistories();
  },

  async 'a peer stores no records for an owner whose disk is lost'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    const held = holdMentions(s, 'requests', ['peer.accept'], 'late');
    const late = client.write(put('key', 'late'));
    await s.until('the proposal is held', () => held.count === 2);
    await loseDisk(s, 'a', 3000);
    await late;
    s.refuse('abc', ...HEALING_CALLS);
    s.refuse('b', ...PUTS, 'peer.accept');
    await expectOk(client.write(append('new')));
    held.release();
    await s.sleep(100);
    s.checkHistories();
  },

  async 'an owner whose disk is lost waits for a peer that is flushing its batch'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    await s.sleep(50);
    const resumed = s.sleep(6000).then(s.machine('b').disk.hang());
    s.refuseIf('c', ['peer.accept'], isLate);
    const late = client.write(put('key', 'late'));
    await s.sleep(50);
    await loseDisk(s, 'a', 3000);
    await Promise.all([late, client.write(append('new')), resumed]);
    await s.sleep(3000);
    await expectOk(client.write(append('next')));
    s.checkHistories();
  },

  async 'a replica that has lost a ballot with its disk accepts nothing'(world) {
    const { s, atA, atB, end } = await startRivals(world);
    await s.sleep(IDLE_MS);
    await expectOk(atB.write(put('key', 'new')));
    await loseDisk(s, 'c', 1000);
    const endDelay = delay(s, 'b', 'peer.accept');
    await atA.write(put('key', 'late'));
    endDelay();
    await end();
  },

  async 'the vote of a disk that is lost meanwhile does not count'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING, clientTimeoutMs: 10_000 });
    await s.sleep(50);
    s.machine('a').disk.isFull = true;
    const held = s.holdIf('c', 'requests', ['peer.accept'], isLate);
    const late = client.write(put('key', 'late'));
    await s.until('b has the proposal', () => holdersOfState(s, 'late') === 'b');
    await s.sleep(20);
    s.machine('a').disk.isFull = false;
    await loseDisk(s, 'b', 0);
    await s.until('b is in sync', () => s.machine('b').disk.isInSync);
    held.release();
    await expectOk(late);
    s.expect('I1', holdersOfState(s, 'late').length > 1, 'a batch is decided by one replica');
    s.checkHistories();
  },

  async 'an owner reads at a quorum the keys that others have written'(world) {
    const { atA, atB, end } = await startRivals(world);
    const old = await atA.write(put('changed', 'old'));
    for (const request of [put('changed', 'new'), put('added', 'added'), append('last')])
      await expectOk(atB.write(request));
    await expectOk(atA.write(append('back at a')));
    await atA.write(putAfter(old, 'changed'));
    await atA.write({ writes: [{ key: 'added', value: 'twice', expected: null }] });
    await end();
  },

  async 'an owner reads at a quorum after it has missed its own batch'(world) {
    const { s, client } = await startSerial(world, { node: NO_HEALING });
    s.refuse('abc', ...HEALING_CALLS);
    const old = await client.write(put('key', 'old'));
    await s.sleep(50);
    s.machine('a').disk.isFull = true;
    await expectOk(client.write(put('key', 'new')));
    s.machine('a').disk.isFull = false;
    await client.write(putAfter(old, 'key'));
    s.checkHistories();
  },

  async 'an owner finds no key that a trim has removed without it'(world) {
    const { s, atA, atB, end } = await startRivals(world, { partitions: [TRIMMED_SERIAL] });
    const old = await atA.write(put('key', 'old'));
    const trimmedTo = atA.lastHead;
    await expectOk(atA.write(append('kept')));
    await atB.partition.trim(trimmedTo);
    const { outcome } = await atA.write(putAfter(old, 'key'));
    s.expect('I33', outcome === 'conflict', `a write that expects a trimmed version is ${outcome}`);
    await end();
  },
};

function putAfter({ versions }: SerialCall, key: string): SerialRequest {
  const expected = formatVersion(required(versions?.[0], 'the earlier put has failed'));
  return { writes: [{ key, value: `after ${key}`, expected }] };
}

function loseDisk(s: ScriptedCluster, id: string, thenMs: number): Promise<void> {
  s.machine(id).replaceDisk(new Disk(s.world));
  return s.start(id, thenMs);
}

/** The nodes that have flushed the first state that contains a text. */
function holdersOfState(s: ScriptedCluster, text: string): string {
  const state = s.monitors.ledger
    .all(ballotsOf(SERIAL))
    .find(({ frame }) => Buffer.from(frame).includes(text));
  return state === undefined ? '' : s.holdersOf(state);
}
