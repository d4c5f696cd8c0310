/** etcd, which flushes by default. A record is a new key, and the only address is the leader's. */

import { join } from 'node:path';
import { freePorts } from '@mendlog/node/free-ports';
import { updateOwnKeys } from '../../load/own-keys.ts';
import { fromNpm, inKit, pinned } from '../kits.ts';
import { HOST, roundRobin, type Site, type System } from '../system.ts';

interface Etcd3 {
  Etcd3: new (
    options: object,
  ) => {
    kv: {
      put(request: { key: Buffer; value: Buffer }): Promise<unknown>;
      txn(request: object): Promise<{ succeeded: boolean; header: { revision: string } }>;
    };
  };
}

export const etcd: System = {
  id: 'etcd',
  name: 'etcd',
  version: pinned('go/go.mod', 'etcd/server/v3 '),
  kits: ['npm', 'go'],
  partitions: 1,
  warmUpSeconds: 6,
  clients: [
    { name: 'etcd3', language: 'Node.js', accessPath: 'client' },
    { name: 'etcd/client', language: 'Go', accessPath: 'client' },
  ],

  async start(site) {
    // The leader stays, even while other systems take the cores.
    const listens = await startEtcd(site, ['--election-timeout=5000']);
    return [roundRobin(listens, await site.processes.until(() => leaderOf(listens)))];
  },

  async connect({ addresses }, nextValue) {
    const { kv } = new (fromNpm<Etcd3>('etcd3').Etcd3)({ hosts: addresses });
    return (n) => kv.put({ key: Buffer.from(`js/${String(n).padStart(12, '0')}`), value: nextValue() });
  },

  conditional: {
    id: 'etcd-txn',
    async connect({ addresses }, nextValue) {
      const { kv } = new (fromNpm<Etcd3>('etcd3').Etcd3)({ hosts: addresses });
      const update = async (name: string, revision = '0'): Promise<string> => {
        const key = Buffer.from(name);
        const { succeeded, header } = await kv.txn({
          compare: [{ key, target: 'Mod', result: 'Equal', mod_revision: revision }],
          success: [{ request_put: { key, value: nextValue() } }],
        });
        if (!succeeded) throw new Error(`${name} has changed`);
        return header.revision;
      };
      return updateOwnKeys('js', [update]);
    },
  },
};

/** Starts three servers, and resolves to their URLs. */
export async function startEtcd(
  { folder, processes }: Site,
  flags: readonly string[] = [],
): Promise<string[]> {
  const urls = (await freePorts(6)).map((port) => `http://${HOST}:${port}`);
  const [listens, peers] = [urls.slice(0, 3), urls.slice(3)];
  for (const [i, listen] of listens.entries())
    processes.start(inKit('go', 'bin/server'), [
      `--name=n${i}`,
      `--data-dir=${join(folder, String(i))}`,
      `--listen-client-urls=${listen}`,
      `--advertise-client-urls=${listen}`,
      `--listen-peer-urls=${peers[i]}`,
      `--initial-advertise-peer-urls=${peers[i]}`,
      `--initial-cluster=${peers.map((url, n) => `n${n}=${url}`).join(',')}`,
      `--quota-backend-bytes=${8 * 2 ** 30}`,
      ...flags,
      '--log-level=error',
    ]);
  return listens;
}

/** Resolves to the number of the server that leads. */
export async function leaderOf(urls: readonly string[]): Promise<number> {
  const leader = (await Promise.all(urls.map(isLeader))).indexOf(true);
  if (leader < 0) throw new Error('there is no leader');
  return leader;
}

async function isLeader(url: string): Promise<boolean> {
  const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(2000) });
  return /^etcd_server_is_leader 1$/m.test(await response.text());
}
