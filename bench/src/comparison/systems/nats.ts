/** NATS JetStream: three-replica file streams, or key-value buckets, that flush every write. Clients connect to each leader. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@mendlog/node/free-ports';
import { type Update, updateOwnKeys } from '../../load/own-keys.ts';
import { fromNpm, inKit, pinned } from '../kits.ts';
import { HOST, partitionNames, roundRobin, type Site, type System } from '../system.ts';

interface Connection {
  close(): Promise<void>;
}

interface Stream {
  readonly cluster: { readonly leader?: string; readonly replicas?: readonly { current: boolean }[] };
}

interface Streams {
  add(config: object): Promise<Stream>;
  info(name: string): Promise<Stream>;
}

export interface JetStream {
  jetstream(
    connection: Connection,
    options: object,
  ): { publish(subject: string, value: Buffer): Promise<unknown> };
  jetstreamManager(connection: Connection, options: object): Promise<{ streams: Streams }>;
}

interface KeyValue {
  Kvm: new (
    jetStream: object,
  ) => {
    create(name: string, options: object): Promise<unknown>;
    open(
      name: string,
    ): Promise<{ put(key: string, value: Buffer, options: { previousSeq: number }): Promise<number> }>;
  };
}

export const nats: System = {
  id: 'nats',
  name: 'NATS JetStream',
  version: pinned('go/go.mod', 'nats-server/v2 '),
  kits: ['npm', 'go'],
  partitions: 1,
  warmUpSeconds: 6,
  clients: [
    { name: '@nats-io/jetstream', language: 'Node.js', accessPath: 'client' },
    { name: 'nats.go', language: 'Go', accessPath: 'client' },
  ],

  start: (site) => startWith(site, addStream),

  async connect({ addresses, partitions }, nextValue) {
    const byStream = await clientsOf(addresses);
    const subjects = partitionNames(partitions);
    return (n) => roundRobin(byStream, n).publish(roundRobin(subjects, n), nextValue());
  },

  conditional: {
    id: 'nats-kv',
    name: 'NATS KV',
    clients: [
      { name: '@nats-io/kv', language: 'Node.js', accessPath: 'client' },
      { name: 'nats.go', language: 'Go', accessPath: 'client' },
    ],
    start: (site) => startWith(site, addBucket),
    async connect({ addresses, partitions }, nextValue) {
      const { Kvm } = fromNpm<KeyValue>('@nats-io/kv');
      const byBucket = await clientsOf(addresses);
      const updates = partitionNames(partitions).map(async (name, i): Promise<Update<number>> => {
        const bucket = await new Kvm(roundRobin(byBucket, i)).open(name);
        // This is what update() does, but that refuses the revision of a new key.
        return (key, previousSeq = 0) => bucket.put(key, nextValue(), { previousSeq });
      });
      return updateOwnKeys('js', await Promise.all(updates));
    },
  },
};

/** Starts the servers, adds a stream or bucket for each partition, and resolves to the addresses of their leaders. */
async function startWith(site: Site, add: typeof addStream): Promise<string[]> {
  const { partitions, processes } = site;
  const listens = await startNats(site);
  const connection = await processes.until(() => connectTo(roundRobin(listens, 0)));
  const leaders: string[] = [];
  for (const name of partitionNames(partitions))
    leaders.push(roundRobin(listens, await processes.until(() => add(connection, name))));
  await connection.close();
  return leaders;
}

/** Returns a client for each address. Equal addresses share one. */
async function clientsOf(addresses: readonly string[]): Promise<ReturnType<JetStream['jetstream']>[]> {
  const { jetstream } = fromNpm<JetStream>('@nats-io/jetstream');
  const leaders = [...new Set(addresses)];
  const clients = (await Promise.all(leaders.map(connectTo))).map((one) =>
    jetstream(one, { timeout: 30_000 }),
  );
  return addresses.map((address) => roundRobin(clients, leaders.indexOf(address)));
}

/** Starts three servers, and resolves to their addresses. By default, they flush every write. */
export async function startNats(
  { folder, processes }: Site,
  settings: object = { sync_interval: 'always' },
): Promise<string[]> {
  const addresses = (await freePorts(6)).map((port) => `${HOST}:${port}`);
  const [listens, routes] = [addresses.slice(0, 3), addresses.slice(3)];
  for (const [i, listen] of listens.entries()) {
    const file = join(folder, `${i}.conf`);
    const config = {
      server_name: String(i),
      listen,
      jetstream: { store_dir: join(folder, String(i)), ...settings },
      cluster: { name: 'bench', listen: routes[i], routes: routes.map((route) => `nats://${route}`) },
    };
    writeFileSync(file, JSON.stringify(config, undefined, 2));
    processes.start(inKit('go', 'bin/nats-server'), ['-c', file]);
  }
  return listens;
}

export function connectTo(address: string): Promise<Connection> {
  const { connect } = fromNpm<{ connect(options: object): Promise<Connection> }>('@nats-io/transport-node');
  // The default takes a stack trace for every request.
  return connect({ servers: address, noAsyncTraces: true });
}

/** Creates the stream if it is missing, and resolves to the number of its leader. */
export async function addStream(connection: Connection, name: string, config?: object): Promise<number> {
  const streams = await streamsOf(connection);
  await streams.add({ name, subjects: [name], storage: 'file', num_replicas: 3, ...config });
  return await leaderOf(connection, name);
}

/** Creates the bucket if it is missing, and resolves to the number of its leader. */
export async function addBucket(connection: Connection, name: string): Promise<number> {
  const client = fromNpm<JetStream>('@nats-io/jetstream').jetstream(connection, { timeout: 1000 });
  await new (fromNpm<KeyValue>('@nats-io/kv').Kvm)(client).create(name, {
    storage: 'file',
    replicas: 3,
    history: 1,
  });
  return await leaderOf(connection, `KV_${name}`);
}

async function streamsOf(connection: Connection): Promise<Streams> {
  const { jetstreamManager } = fromNpm<JetStream>('@nats-io/jetstream');
  return (await jetstreamManager(connection, { timeout: 1000 })).streams;
}

async function leaderOf(connection: Connection, name: string): Promise<number> {
  const streams = await streamsOf(connection);
  const { leader, replicas = [] } = (await streams.info(name)).cluster;
  if (!leader || replicas.filter(({ current }) => current).length < 2)
    throw new Error(`${name} lacks replicas`);
  return Number(leader);
}
