/** Mendlog with its defaults. Its addresses are each partition's coordinator, followed by all nodes. */

import { bytesCodec, createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import { ClusterNodes } from '../../cluster/cluster-nodes.js';
import { pinned } from '../kits.js';
import { randomValues } from '../random-values.js';
import { OURS } from '../results.js';
import { inTurn, partitionNames, type System } from '../system.js';

export const mendlog: System = {
  id: 'mendlog',
  name: OURS,
  version: pinned('../../package.json', '"version"'),
  kits: [],
  partitions: 1,
  warmUpSeconds: 30,
  clients: [
    { name: 'mendlog/client', language: 'Node.js', door: 'client' },
    { name: 'net/http', language: 'Go', door: 'http' },
  ],

  async start({ folder, partitions, processes }) {
    const { stopping } = processes;
    const nodes = await ClusterNodes.start({
      folder,
      profiles: undefined,
      onLost: (why) => stopping.abort(why),
      signal: stopping.signal,
    });
    processes.adopt(Object.values(nodes.pids), () => nodes[Symbol.asyncDispose]());
    const coordinators = partitionNames(partitions).map((name) => {
      const [first = ''] = preferenceList(name, Object.keys(nodes.urlOf).sort(), 3).primaries;
      return nodes.urlOf[first] ?? '';
    });
    return [...coordinators, ...nodes.urls];
  },

  async connect({ addresses, partitions, valueBytes }) {
    const client = createClient({ nodes: addresses.slice(partitions), consistency: 'QUORUM' });
    const logs = partitionNames(partitions).map((name) => client.partition(name, { codec: bytesCodec }));
    const nextValue = randomValues(valueBytes);
    return (n) => inTurn(logs, n).append(nextValue());
  },
};
