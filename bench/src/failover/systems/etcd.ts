import { roundRobin } from '../../comparison/system.ts';
import { leaderOf, startEtcd, etcd as system } from '../../comparison/systems/etcd.ts';
import { type Contender, WRITE_TIMEOUT_MS, WRITTEN_IN_GO } from '../contender.ts';

export const etcd: Contender = {
  system,
  client: `HTTP requests to each server in turn, timeout ${WRITE_TIMEOUT_MS} ms`,
  noHungDisk: WRITTEN_IN_GO,
  leader: leaderOf,

  async start(site) {
    const urls = await startEtcd(site);
    await site.processes.until(() => leaderOf(urls));
    return urls;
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
