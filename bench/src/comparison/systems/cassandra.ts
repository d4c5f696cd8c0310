/** Apache Cassandra, flushing before it acknowledges. Drivers need one port, so each node has its own IP. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePorts } from '@mendlog/node/free-ports';
import { fromNpm, inKit, pinned } from '../kits.ts';
import type { System } from '../system.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const CONSISTENCY = { quorum: 4, all: 5 };
const SETUP = [
  "CREATE KEYSPACE IF NOT EXISTS bench WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
  'CREATE TABLE IF NOT EXISTS bench.log (part int, id bigint, value blob, PRIMARY KEY (part, id))',
  'INSERT INTO bench.log (part, id) VALUES (-1, 0)',
];
const INSERT = 'INSERT INTO bench.log (part, id, value) VALUES (?, ?, ?)';
const SETTINGS = {
  partitioner: 'org.apache.cassandra.dht.Murmur3Partitioner',
  endpoint_snitch: 'SimpleSnitch',
  num_tokens: 1,
  auto_bootstrap: false,
  commitlog_sync: 'batch',
  commitlog_disk_access_mode: 'auto',
  // Each writer waits for the flush, so this is how many can share one.
  concurrent_writes: 128,
  write_request_timeout: '10000ms',
  storage_compatibility_mode: 'NONE',
  memtable: { configurations: { default: { class_name: 'TrieMemtable' } } },
  memtable_allocation_type: 'offheap_objects',
  sstable: { selected_format: 'bti' },
};

interface Session {
  execute(query: string, parameters: unknown[], options: object): Promise<unknown>;
  shutdown(): Promise<void>;
}

export const cassandra: System = {
  id: 'cassandra',
  name: 'Cassandra',
  version: pinned('cassandra/pom.xml', 'cassandra-all'),
  kits: ['npm', 'go', 'cassandra'],
  partitions: 256,
  warmUpSeconds: 70,
  clients: [
    { name: 'cassandra-driver', language: 'Node.js', accessPath: 'client' },
    { name: 'gocql', language: 'Go', accessPath: 'client' },
  ],

  async start({ folder, processes }) {
    const [port, storagePort] = await freePorts(2);
    const seeds = HOSTS.map((host) => `${host}:${storagePort}`).join(',');
    for (const [i, host] of HOSTS.entries()) {
      const file = join(folder, `${i}.yaml`);
      const config = {
        ...SETTINGS,
        initial_token: String((BigInt(i - 1) * 2n ** 64n) / 3n),
        listen_address: host,
        rpc_address: host,
        storage_port: storagePort,
        native_transport_port: port,
        seed_provider: [
          { class_name: 'org.apache.cassandra.locator.SimpleSeedProvider', parameters: [{ seeds }] },
        ],
      };
      writeFileSync(file, JSON.stringify(config, undefined, 2));
      processes.start('java', [
        `@${inKit('cassandra', 'jvm.options')}`,
        `-javaagent:${inKit('cassandra', 'jars/jamm-0.4.0.jar')}`,
        `-Dcassandra.config=${pathToFileURL(file)}`,
        `-Dcassandra.storagedir=${join(folder, String(i))}`,
        `-Djava.io.tmpdir=${folder}`,
        ...['-cp', `${inKit('cassandra')}:${inKit('cassandra', 'jars/*')}`],
        'org.apache.cassandra.service.CassandraDaemon',
      ]);
    }
    const addresses = HOSTS.map((host) => `${host}:${port}`);
    for (const address of addresses)
      await processes.until(() => execute(address, ['SELECT key FROM system.local']));
    await processes.until(() => execute(`${HOSTS[0]}:${port}`, SETUP));
    return addresses;
  },

  async connect({ addresses, partitions }, nextValue) {
    const session = sessionWith(addresses);
    const options = { prepare: true, consistency: CONSISTENCY.quorum };
    return (n) => session.execute(INSERT, [n % partitions, n, nextValue()], options);
  },
};

function sessionWith(addresses: readonly string[]): Session {
  const { Client } = fromNpm<{ Client: new (options: object) => Session }>('cassandra-driver');
  const port = Number(addresses[0]?.split(':')[1]);
  return new Client({ contactPoints: addresses, localDataCenter: 'datacenter1', protocolOptions: { port } });
}

async function execute(address: string, queries: readonly string[]): Promise<void> {
  const session = sessionWith([address]);
  try {
    for (const query of queries) await session.execute(query, [], { consistency: CONSISTENCY.all });
  } finally {
    await session.shutdown();
  }
}
