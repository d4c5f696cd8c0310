/** Scripts in which only a hint can bring a record to a replica. */
import { NO_HEALING, ScriptedCluster, type Scripts } from './scripted-cluster.js';

const HINTS_ALONE = { node: { ...NO_HEALING, hints: { backoffMs: 200, backoffMaxMs: 800 } } };

export const HINT_SCRIPTS: Scripts = {
  async 'a replica that fails during a write gets a hint'(world) {
    const s = await ScriptedCluster.start(world, 'abc', HINTS_ALONE);
    await s.writeWithout('c', () => s.client('a').append());
    await s.checkAll();
  },
};
