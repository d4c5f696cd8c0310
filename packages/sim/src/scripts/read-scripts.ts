/** Scripts of gets and listings whose replicas disagree. */
import { cursorPages, decodeFrame, type KeyScanPage } from '@mendlog/core';
import { putAt, startUnhealed, writeOnlyOnA } from './replica-steps.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';

export const READ_SCRIPTS: Scripts = {
  async 'a replica whose record is corrupt does not count toward a read quorum'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: NO_HEALING });
    const record = await s.writeWithout('c', () => s.client('a').put('key'));
    s.corrupt('a', record);
    const intact = s.hold('b', 'requests', 'peer.keys');
    const read = s.client('c').get('key');
    await s.sleep(300);
    intact.release();
    required((await read).outcome === 'ok', 'the get has failed');
    s.checkHistories();
  },

  async 'a get does not return a record that only one replica has'(world) {
    const s = await startUnhealed(world);
    const older = recordOf(await putAt(s, 'a', 'key'));
    await s.until('all replicas have the record', () => s.holdersOf(older) === 'abc');
    await writeOnlyOnA(s, () => putAt(s, 'a', 'key'));
    const repairs = s.hold('bc', 'requests', 'peer.store');
    const first = s.client('a').get('key');
    await s.until('the get repairs a replica', () => repairs.count > 0);
    await s.sleep(100);
    // This get reads b and c. It may return the older record only if the first get is still waiting.
    s.refuse('a', 'peer.keys');
    const second = await s.client('c').get('key');
    repairs.release();
    required(second.outcome === 'ok' && (await first).outcome === 'ok', 'a get has failed');
    s.checkHistories();
  },

  async 'a key that a listing has shown as deleted does not return'(world) {
    const s = await startUnhealed(world);
    const client = s.client('a');
    for (const key of ['j', 'l']) await client.delete(key, { consistency: 'ALL' });
    await s.writeWithout('b', () => client.put('k'));
    await writeOnlyOnA(s, () => client.delete('k'));
    // The listing reads a, which has the tombstone, and b, which has never had the key. Only c has its value.
    const end = s.refuse('c', 'peer.listKeys', 'peer.keys');
    required((await keysListedBy(s, 'a')) === '', 'the listing has a key');
    end();
    s.refuse('a', 'peer.listKeys', 'peer.keys');
    s.expect('I4', (await keysListedBy(s, 'c')) === '', 'a later listing has the deleted key');
  },

  async 'a page of keys ends where the shortest scan of a replica ends'(world) {
    const s = await startUnhealed(world);
    const client = s.client('a');
    for (const key of ['d', 'e', 'f', 'g', 'h', 'i']) await client.delete(key, { consistency: 'ALL' });
    await s.writeWithout('b', () => client.put('j'));
    await client.put('k', { consistency: 'ALL' });
    // A store may end a page after any key. This one ends at the first run, while b's own goes on to the end.
    s.intercept('ac', ['peer.listKeys'], async (serve) => {
      const page = (await serve()) as Partial<KeyScanPage>;
      const [run] = page.runs ?? [];
      return run === undefined ? page : { keys: [], runs: [run], last: run.last };
    });
    s.expect('I21', (await keysListedBy(s, 'b')) === 'j,k', 'a listing lacks a key');
  },
};

async function keysListedBy(s: ScriptedCluster, id: string): Promise<string> {
  const keys: string[] = [];
  const pages = cursorPages((after) =>
    s.node(id).service.entries(PARTITION, { prefix: '', after, limit: 100 }, 'QUORUM'),
  );
  for await (const { frames } of pages) keys.push(...frames.map((frame) => decodeFrame(frame).key ?? ''));
  return keys.join();
}
