import { roundRobin } from '../../comparison/system.ts';
import { isLeader, startEtcd, etcd as system } from '../../comparison/systems/etcd.ts';
import { type Contender, WRITE_TIMEOUT_MS, WRITTEN_IN_GO } from '../contender.ts';

export const etcd: Contender = {
  system,
  client: `HTTP requests to each server in turn, timeout ${WRITE_TIMEOUT_MS} ms`,
  noHungDisk: WRITTEN_IN_GO,

  async start(site) {
    const urls = await startEtcd(site);
    await site.processes.until(() => this.leader(urls));
    return urls;
  },

  async leader(urls) {
    const leader = (await Promise.all(urls.map(isLeader))).indexOf(true);
    if (leader < 0) throw new Error('there is no leader');
    return leader;
  },

  async connect(urls, nextValue) {
    return async (n) => {
      const response = await fetch(`${roundRobin(urls, n)}/v3/kv/put`, {
        method: 'POST',
        body: JSON.stringify({ key: btoa(String(n)), value: nextValue().toString('base64') }),
        signal: AbortSignal.timeout(WRITE_TIMEOUT_MS),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
    };
  },
};
