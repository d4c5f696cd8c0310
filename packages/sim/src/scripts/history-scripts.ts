/** Scripts of the healing history. */
import { Disk } from '../cluster/disk.ts';
import { ScriptedCluster, type Scripts } from './scripted-cluster.ts';

export const HISTORY_SCRIPTS: Scripts = {
  async 'an incident ends although the only node that saw it loses its disk'(world) {
    const s = await ScriptedCluster.start(world, 'ab', { simulation: 'proof' });
    const operator = s.connect('operator');
    await s.client('a').append();
    const endRefusal = s.refuse('ab', 'peer.proofReport', 'peer.proofs', 'peer.verified');
    const reconnect = s.cluster.network.cut(['a=>b']);
    await s.sleep(4000);
    reconnect();
    await s.until('b has a copy of the ended outage', () => {
      const { recorder } = s.node('b').replica;
      const entries = recorder?.log.entries(recorder.nowMs) ?? [];
      return entries.some(
        ({ observer, kind, isOngoing }) => observer === 'a' && kind === 'node-down' && !isOngoing,
      );
    });
    s.machine('a').replaceDisk(new Disk(world));
    endRefusal();
    await s.start('a', 1000);
    await world.eventually(
      'I26',
      async () => {
        await s.sleep(1000);
        const { incidents } = await operator.cluster.history();
        const open = incidents.find(({ status }) => status !== 'equal' && status !== 'ended');
        return incidents.length === 0 ? 'there is no incident' : open && `an incident is ${open.status}`;
      },
      30_000,
    );
  },
};
