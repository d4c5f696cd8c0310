/** Scripts in which retention, by a partition's own limits or by a rule, must keep a record. */
import type { World } from '../world/world.ts';
import { recordOf, required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

/** Its preference list is a, b, c, d, so `a` leads its retention. */
const KEPT = 'kept-78';
const INTERVAL_MS = 80;
/** The time in which a leader makes several retention passes. */
const PASSES_MS = 10 * INTERVAL_MS;
const HOUR_MS = 3_600_000;

export const RETENTION_SCRIPTS: Scripts = {
  async 'a leader that has missed new limits does not trim by the old ones'(world) {
    const s = await start(world, 'retention');
    await s.connect('operator').createPartition(KEPT, { retention: { maxRecords: 1 } });
    hideChangesFromLeader(s);
    await s.node('b').replica.changes.configure(KEPT, { retention: { maxRecords: 100 } });
    const client = s.client('a', KEPT);
    for (let i = 0; i < 3; i++) recordOf(await client.append());
    const { catalog } = s.node('a').replica;
    await s.until(
      'a trims or learns',
      () => isTrimmed(s) || catalog.optionsOf(KEPT).retention?.maxRecords === 100,
    );
    await s.checkAll();
  },

  async 'a node that starts with a slow clock does not stamp a record as expired'(world) {
    const s = await start(world, 'retention');
    await s.connect('operator').createPartition(KEPT, { retention: { maxAgeMs: HOUR_MS } });
    await s.stop('a', 'shutDown', 0);
    s.machine('a').clock.offsetMs = -48 * HOUR_MS;
    await s.start('a', 0);
    // The append arrives after the peers' clock reports, and before the first periodic comparison with them.
    const { clocks } = s.node('a').replica;
    await s.until('a has heard a peer', () => clocks.trustedMs() !== undefined);
    recordOf(await s.client('a', KEPT).append());
    await s.sleep(PASSES_MS);
    await s.checkAll();
  },

  async 'a leader that has missed a new rule does not trim by the old one'(world) {
    const s = await start(world, 'rules');
    await s.connect('operator').retention.set(KEPT, { maxAgeMs: 300 });
    hideChangesFromLeader(s);
    await s.node('b').extensions.retention.rules.change({ pattern: KEPT, maxAgeMs: HOUR_MS });
    recordOf(await s.client('a', KEPT).append());
    const { catalog } = s.node('a').replica;
    await s.until('a trims or learns', () => isTrimmed(s) || catalog.rules[0]?.maxAgeMs === HOUR_MS);
    await s.checkAll();
  },

  async 'a rule keeps the records that a partition holds for its consumer'(world) {
    const s = await start(world, 'rules');
    const operator = s.connect('operator');
    await operator.createPartition(KEPT, { waitFor: 'absent' });
    recordOf(await s.client('a', KEPT).append());
    await operator.retention.set(KEPT, { maxAgeMs: 1 });
    await s.sleep(PASSES_MS);
    await operator.partition(KEPT).update({ waitFor: null });
    await s.until('the rule trims without the consumer', () => isTrimmed(s));
  },

  async 'a rule keeps young records although the clock of the leader is ahead'(world) {
    const s = await start(world, 'rules');
    const operator = s.connect('operator');
    recordOf(await s.client('a', KEPT).append());
    await operator.retention.set(KEPT, { maxAgeMs: HOUR_MS });
    s.machine('a').clock.offsetMs = 48 * HOUR_MS;
    await s.sleep(PASSES_MS);
    await operator.retention.set(KEPT, { maxAgeMs: 1 });
    await s.until('a shorter rule trims', () => isTrimmed(s));
  },

  async 'a rule trims no further than the current value of a key'(world) {
    const s = await start(world, 'rules');
    const client = s.client('a', KEPT);
    recordOf(await client.append());
    recordOf(await client.put('key'));
    await s.connect('operator').retention.set(KEPT, { maxAgeMs: 1 });
    await s.until('the append is trimmed', () => isTrimmed(s));
    await s.sleep(PASSES_MS);
    await s.checkAll();
  },

  async 'a batch that a stopping consumer has not handled goes to the next process'(world) {
    const s = await start(world, 'consumers');
    const client = s.client('a', KEPT);
    const unhandled = await client.append();
    const first = new AbortController();
    const stopAndFail = (): never => {
      first.abort();
      throw new Error('the process is stopping');
    };
    await client.partition.consume('archive', stopAndFail, { signal: first.signal, onError() {} });
    const later = await client.append();
    required(unhandled.outcome === 'ok' && later.outcome === 'ok', 'an append has failed');
    const handled = new Set<unknown>();
    const second = new AbortController();
    const consuming = s.client('b', KEPT).partition.consume(
      'archive',
      (records) => {
        for (const { value } of records) handled.add(value);
      },
      { signal: second.signal },
    );
    await s.until('the later record is handled', () => handled.has(later.value));
    second.abort();
    await consuming;
    s.expect('I21', handled.has(unhandled.value), 'no process has handled the first record');
  },
};

function start(world: World, simulation: 'retention' | 'rules' | 'consumers'): Promise<ScriptedCluster> {
  const node = { retention: { intervalMs: INTERVAL_MS } };
  return ScriptedCluster.start(world, 'abc', { simulation, partitions: [KEPT], node });
}

/** Keeps catalog changes from `a`, unless it asks a majority whether its entries are current. */
function hideChangesFromLeader(s: ScriptedCluster): void {
  s.refuse('a', 'peer.mergeCatalog');
  s.refuse('bc', 'peer.compareCatalog');
}

function isTrimmed(s: ScriptedCluster): boolean {
  return s.machine('a').disk.flushed.trimmedTo(KEPT) > 0;
}
