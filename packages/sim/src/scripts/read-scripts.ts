/** Scripts of gets whose replicas disagree. */
import { putAt, startUnhealed, writeOnlyOnA } from './replica-steps.js';
import { NO_HEALING, recordOf, required, ScriptedCluster, type Scripts } from './scripted-cluster.js';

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
};
