/** Mendlog with its defaults. Its addresses are each partition's coordinator, followed by all nodes. */

import { bytesCodec, createClient } from '@mendlog/client';
import { conditionalPuts } from '../../load/conditional-puts.ts';
import { updateOwnKeys } from '../../load/own-keys.ts';
import { pinned } from '../kits.ts';
import { OURS } from '../results.ts';
import { partitionNames, roundRobin, type System } from '../system.ts';

export const mendlog: System = {
  id: 'mendlog',
  name: OURS,
  version: pinned('../../package.json', '"version"'),
  kits: [],
  partitions: 1,
  warmUpSeconds: 30,
  clients: [
    { name: 'mendlog/client', language: 'Node.js', accessPath: 'client' },
    { name: 'net/http', language: 'Go', accessPath: 'http' },
  ],

  async start({ run, partitions, processes }) {
    const nodes = await run.startNodes();
    processes.adopt(Object.values(nodes.pids), () => nodes[Symbol.asyncDispose]());
    const coordinators = partitionNames(partitions).map((name) => nodes.coordinatorUrl(name));
    return [...coordinators, ...nodes.urls];
  },

  async connect({ addresses, partitions }, nextValue) {
    const client = createClient({ nodes: addresses.slice(partitions), consistency: 'QUORUM' });
    const logs = partitionNames(partitions).map((name) => client.partition(name, { codec: bytesCodec }));
    return (n) => roundRobin(logs, n).append(nextValue());
  },

  conditional: {
    id: 'mendlog-serial',
    async connect({ addresses, partitions }, nextValue) {
      const client = createClient({ nodes: addresses.slice(partitions), consistency: 'QUORUM' });
      return updateOwnKeys('js', conditionalPuts(client, partitionNames(partitions), nextValue));
    },
  },
};
