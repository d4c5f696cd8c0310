/** Scripts of erases that only some replicas store. */
import { NO_HEALING, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

export const ERASURE_SCRIPTS: Scripts = {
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
