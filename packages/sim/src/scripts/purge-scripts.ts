/** Scripts in which a deleted key could return, or a live one vanish, when tombstones are purged, and of erases. */
import { Disk, type StoredRecord } from '../cluster/disk.ts';
import type { Operation } from '../history/history-line.ts';
import { refuseRecords } from './replica-steps.ts';
import { NO_HEALING, PARTITION, recordOf, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

/** A tombstone is purged after two write timeouts. */
const EARLY_PURGES = { node: { ...NO_HEALING, writeTimeoutMs: 500, tombstones: { purgeIntervalMs: 150 } } };

export const PURGE_SCRIPTS: Scripts = {
  async 'a tombstone is not purged before the last replica has it'(world) {
    const s = await ScriptedCluster.start(world, 'abc', EARLY_PURGES);
    const client = s.client('a');
    recordOf(await client.put('key', { consistency: 'ALL' }));
    const accept = refuseRecords(s, 'c');
    // c stays without the tombstone until it has reported its digest for the purge.
    s.intercept('c', ['peer.purgeDigest'], async (serve, { upTo }: { upTo?: number }) => {
      const digest = await serve();
      if (upTo !== undefined) accept();
      return digest;
    });
    await untilPurged(s, recordOf(await client.delete('key')));
    await s.checkAll();
  },

  async 'a read repair that arrives after a purge does not bring a deleted key back'(world) {
    const s = await ScriptedCluster.start(world, 'abc', EARLY_PURGES);
    const client = s.client('a');
    // Only the get may repair c.
    s.refuse('c', 'peer.replay', 'peer.fill');
    await s.writeWithout('c', () => client.put('key'));
    await storeAfterPurge(s, () => client.get('key', 'ALL'));
    await s.checkAll();
  },

  async 'a write that arrives after a purge does not bring a deleted key back'(world) {
    const s = await ScriptedCluster.start(world, 'abc', EARLY_PURGES);
    await storeAfterPurge(s, () => s.client('a').put('key'));
    await s.checkAll();
  },

  async 'a replica restored from before a purge drops the deleted key and keeps the others'(world) {
    const s = await ScriptedCluster.start(world, 'abc', EARLY_PURGES);
    const client = s.client('a');
    for (const key of ['kept', 'deleted']) recordOf(await client.put(key, { consistency: 'ALL' }));
    const backup = new Disk(world, s.machine('c').disk);
    await untilPurged(s, recordOf(await client.delete('deleted', { consistency: 'ALL' })));
    backup.renew();
    s.machine('c').replaceDisk(backup);
    await s.start('c', 0);
    await s.until('c has recovered', () => backup.isInSync);
    await s.checkAll();
  },

  async 'an acknowledged erase survives the loss of its coordinator'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const { partition } = s.client('a');
    const { version } = await partition.append('secret', { consistency: 'ALL' });
    const endRefusal = s.refuse('bc', 'peer.store', 'peer.propose');
    const result = await partition.erase([version]).catch(() => undefined);
    await s.stop('a', 'crash', 0);
    endRefusal();
    for await (const record of s.client('b').partition.scan())
      s.expect('I30', result === undefined, `${record.version} was erased, and is read`);
  },
};

function untilPurged(s: ScriptedCluster, tombstone: StoredRecord): Promise<void> {
  return s.until('all replicas have purged the tombstone', () =>
    s.cluster.machines.every(({ disk }) => disk.flushed.purgedTo(PARTITION) >= tombstone.version.counter),
  );
}

/** Delays the record that `call` sends to c, until `key` has been deleted and its tombstone purged. */
async function storeAfterPurge(s: ScriptedCluster, call: () => Promise<Operation>): Promise<void> {
  const late = s.hold('c', 'requests', 'peer.store');
  const calling = call();
  await s.until('the record is on its way to c', () => late.count > 0);
  // Later calls overtake the held one.
  s.intercept('c', ['peer.store'], (serve) => serve());
  await calling;
  await untilPurged(s, recordOf(await s.client('a').delete('key', { consistency: 'ALL' })));
  late.release();
  await s.sleep(50);
}
