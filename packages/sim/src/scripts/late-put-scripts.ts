/** Scripts of a put that reaches its coordinator within its deadline, but after its client's next put of the key. */
import { MendlogError } from '@mendlog/core';
import { required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

const DELAY_MS = 3000;

export const LATE_PUT_SCRIPTS: Scripts = {
  async 'a put that its client has abandoned does not replace the next one'(world) {
    const s = await ScriptedCluster.start(world);
    const client = s.client();
    await client.put('key');
    await s.sleep(1000);
    const restore = s.cluster.network.shape(['client1>a'], { delayMs: DELAY_MS });
    const leaving = new AbortController();
    const late = client.put('key', { signal: leaving.signal });
    await s.sleep(DELAY_MS / 2);
    leaving.abort(new MendlogError('CONNECTION_LOST', 'the caller has given up'));
    required((await late).outcome === 'unknown', 'the late put has an outcome');
    required((await client.put('key')).outcome === 'ok', 'the next put has failed');
    restore();
    await s.sleep(DELAY_MS);
    await s.checkAll();
  },
};
