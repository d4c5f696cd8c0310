/** Scripts in which only anti-entropy can make the replicas equal. */
import type { Operation } from '../history/history-line.ts';
import type { ScriptedClient } from './scripted-client.ts';
import {
  LOOSE_PARTITION,
  NO_HEALING,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
  TRIMMED_PARTITION,
} from './scripted-cluster.ts';

/** So many records that replicas compare them by a sketch, instead of copying or listing them all. */
const MANY_KEYS = Array.from({ length: 80 }, (_, i) => `key${i}`);

export const ANTI_ENTROPY_SCRIPTS: Scripts = {
  async 'a repair trims a replica that has missed a trim'(world) {
    const s = await ScriptedCluster.start(world, 'abc', {
      node: NO_HEALING,
      partitions: [TRIMMED_PARTITION],
    });
    const client = s.client('a', TRIMMED_PARTITION);
    const { version } = recordOf(await client.append({ consistency: 'ALL' }));
    const accept = s.refuse('c', 'peer.trim');
    await client.partition.trim(version.counter);
    await s.sleep(50);
    accept();
    required(s.machine('c').disk.flushed.trimmedTo(TRIMMED_PARTITION) === 0, 'c has trimmed');
    await s.repair('a', TRIMMED_PARTITION);
    await s.checkAll();
  },

  async 'a repair sends the one record that a replica lacks among many'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const client = s.client('a');
    await putMany(client, 'ALL');
    await s.writeWithout('c', () => client.append());
    await s.repair('a');
    await s.checkAll();
  },

  async 'a repair finds more differences than its first sketch can hold'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const client = s.client('a');
    await putMany(client, 'ALL');
    // Overwrites leave the record counts equal, so the session begins with the smallest sketch.
    await s.writeWithout('c', () => putMany(client, 'QUORUM'));
    await s.repair('a');
    await s.checkAll();
  },

  async 'a repair copies both records that have the same counter'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING, partitions: [LOOSE_PARTITION] });
    const [atA, atB] = [s.client('a', LOOSE_PARTITION), s.client('b', LOOSE_PARTITION)];
    await putMany(atA, 'ALL');
    await s.stop('c', 'crash', 0);
    const reconnect = s.cut('a', 'b');
    const sees = (id: string, other: string) => s.node(id).replica.peers.isAlive(other);
    await s.until('a and b both coordinate', () => !sees('a', 'b') && !sees('b', 'a'));
    const first = recordOf(await atA.append({ consistency: 'ONE' }));
    const second = recordOf(await atB.append({ consistency: 'ONE' }));
    required(first.version.counter === second.version.counter, 'the counters differ');
    reconnect();
    await s.until('a is back', () => sees('a', 'b') && sees('b', 'a'));
    await s.repair('a', LOOSE_PARTITION);
    // c returns only when a and b have both records, so that its source has to tell them apart.
    const areShared = () => [first, second].every((record) => s.holdersOf(record) === 'ab');
    await world.eventually('I2', () => (areShared() ? undefined : 'a and b differ'), 10_000);
    // A session that is sent the wrong record would otherwise fall back on copying by version.
    s.refuse('ab', 'peer.frames');
    await s.start('c', 0);
    await s.until('c is back', () => sees('a', 'c') && sees('b', 'c'));
    await s.repair('a', LOOSE_PARTITION);
    await s.checkAll();
  },

  async 'a divergence without a hint is repaired long before the scheduled comparison'(world) {
    const node = { ...NO_HEALING, reconciliation: { intervalMs: 3_600_000 } };
    const s = await ScriptedCluster.start(world, 'abc', { node });
    // The coordinator dies while it waits for c, so it never stores a hint.
    s.hold('c', 'requests', 'peer.store', 'peer.propose');
    const record = recordOf(await s.client('a').append());
    await s.stop('a', 'crash', 0);
    const problem = () => (s.machine('c').disk.holds(record) ? undefined : 'c lacks a record that b has');
    await world.eventually('I2', problem, 15_000);
  },

  async 'a partition that a replica lacks is found after all nodes have restarted'(world) {
    const node = { ...NO_HEALING, reconciliation: { intervalMs: 3_600_000 } };
    const s = await ScriptedCluster.start(world, 'abc', { node });
    const held = s.hold('c', 'requests', 'peer.store', 'peer.propose');
    const record = recordOf(await s.client('a').append());
    await s.stop('abc', 'crash', 0);
    required(held.count > 0 && !s.machine('c').disk.holds(record), 'c has the record');
    await s.start('abc', 0);
    const problem = () => (s.machine('c').disk.holds(record) ? undefined : 'c lacks a record that b has');
    await world.eventually('I2', problem, 10_000);
  },
};

/** Puts all of MANY_KEYS at once. Throws unless all are acknowledged, and resolves with the last write. */
async function putMany(client: ScriptedClient, consistency: 'ALL' | 'QUORUM'): Promise<Operation> {
  const writes = await Promise.all(MANY_KEYS.map((key) => client.put(key, { consistency })));
  return required(writes.every(({ outcome }) => outcome === 'ok') && writes.at(-1), 'a put has failed');
}
