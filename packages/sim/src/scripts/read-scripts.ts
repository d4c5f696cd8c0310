/** Scripts of gets whose replicas disagree. */
import { NO_HEALING, required, ScriptedCluster, type Scripts } from './scripted-cluster.js';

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
};
