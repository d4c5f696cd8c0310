// A node never takes its application down. Vitest fails the run on any uncaught exception or unhandled rejection.

import type { Client } from '@mendlog/client';
import type { NodeNotes } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { countOf } from '@mendlog/test-support/count';
import { eventually } from '@mendlog/test-support/eventually';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { memoryStoreOptions } from '../support/memory-store-options.ts';

const BUSY = 'the database at user:password@host is busy';
const METHODS = Object.entries(Object.getOwnPropertyDescriptors(MemoryStore.prototype)).flatMap(
  ([name, { value }]) =>
    typeof value === 'function' && !['constructor', 'applyNow', 'reopened', 'close'].includes(name)
      ? name
      : [],
);

interface Fault {
  fails: (method: string, node: string) => boolean;
  /** Whether asynchronous methods reject. Otherwise they throw like the others. */
  rejects: boolean;
  count: number;
}

beforeAll(() => void vi.stubEnv('STRICT_MENDLOG_TASKS', '0'));
afterAll(() => void vi.unstubAllEnvs());

/** A store whose calls fail before they have any effect. */
function faultyStore(node: string, fault: Fault): MemoryStore {
  return new Proxy(new MemoryStore(memoryStoreOptions()), {
    get(store, name) {
      const member: unknown = Reflect.get(store, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        if (!fault.fails(String(name), node)) return member.apply(store, args);
        fault.count++;
        if (fault.rejects && member.constructor.name === 'AsyncFunction')
          return Promise.reject(new Error(BUSY));
        throw new Error(BUSY);
      };
    },
  });
}

function memoryNotes(): NodeNotes {
  let saved: ReturnType<Required<NodeNotes>['membership']>;
  return {
    layout: () => undefined,
    putLayout: async () => {},
    sureMs: () => undefined,
    putSureMs: async () => {},
    membership: () => saved,
    async putMembership(note) {
      saved = note;
    },
  };
}

/** Starts three nodes whose logger throws too. */
async function startCluster() {
  const fault: Fault = { fails: () => false, rejects: false, count: 0 };
  const logged = new Set<string>();
  const write = (message: string, { task, error }: Record<string, unknown> = {}): never => {
    if (task !== undefined) logged.add([message, task, error ?? []].flat().join(': '));
    throw new Error('the log is full');
  };
  const options = {
    log: { debug: write, info: write, warn: write },
    writeTimeoutMs: 1000,
    readTimeoutMs: 1000,
    reconciliation: { intervalMs: 200 },
    retention: { intervalMs: 100 },
    tombstones: { purgeIntervalMs: 100 },
    hints: { backoffMs: 50, backoffMaxMs: 200 },
  };
  const cluster = await BareCluster.start(3, options, ({ dataDir: _, ...rest }) =>
    createNode({ ...rest, store: faultyStore(rest.id, fault), notes: memoryNotes() }),
  );
  return { cluster, fault, logged, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
}

/** Starts one call of each kind, and adds the value of an acknowledged append to `acknowledged`. */
function callsOf(client: Client, acknowledged: string[]): Promise<unknown>[] {
  const [orders, keys, short] = [
    client.partition('orders'),
    client.partition('keys'),
    client.partition('short'),
  ];
  const value = crypto.randomUUID();
  const tail = orders.tail({ from: 'start', signal: AbortSignal.timeout(1000) });
  return [
    orders.append(value).then(({ id }) => {
      acknowledged.push(value);
      return orders.read(id);
    }),
    keys.put(value, 1).then(() => keys.delete(value)),
    keys.get(value),
    keys.entries().next(),
    orders.scan().next(),
    tail.next().finally(() => tail.return()),
    countOf(client, 'orders', 'tea'),
    short.append(value).then(({ id }) => short.trim(id)),
    client
      .createPartition(value, { retention: { maxBytes: 1000 } })
      .then(() => client.partition(value).drop()),
    client.health(),
  ];
}

const untilUp = (cluster: BareCluster) =>
  eventually(
    'health to be UP',
    () => cluster.node('n1').health(),
    ({ status }) => status === 'UP',
  );

const everyNth = (n: number): Fault['fails'] => {
  let calls = 0;
  return () => ++calls % n === 0;
};

const PHASES: Record<string, () => Fault['fails'][]> = {
  'each method in turn': () => METHODS.map((method) => (called) => called === method),
  'each node in turn, then all': () => [
    ...['n1', 'n2', 'n3'].map(
      (id): Fault['fails'] =>
        (_, node) =>
          node === id,
    ),
    () => true,
  ],
  'some calls': () => [101, 53, 29, 17, 11, 7, 5, 3, 2].map(everyNth),
};

test.concurrent.for(
  Object.entries(PHASES).flatMap(([name, phases]) =>
    [true, false].map((rejects) => ({ name, phases, rejects })),
  ),
)(
  'failing store: everything works again afterwards ($name, rejects: $rejects)',
  { timeout: 180_000 },
  async ({ phases, rejects }, { expect }) => {
    await using started = await startCluster();
    const { cluster, fault, logged } = started;
    const clients = cluster.ids.map((id) => cluster.client(id, { timeoutMs: 1000 }));
    const acknowledged: string[] = [];
    const callAll = () => Promise.allSettled(clients.flatMap((client) => callsOf(client, acknowledged)));
    await callAll();

    fault.rejects = rejects;
    for (const fails of phases()) {
      // One replica misses writes, so that hints and repairs have work to do.
      fault.fails = (method, node) => method === 'apply' && node === 'n3';
      await Promise.allSettled(clients.map((client) => client.partition('orders').append('missed')));
      fault.fails = fails;
      await callAll();
    }
    fault.fails = () => false;
    expect(fault.count).toBeGreaterThan(100);

    await untilUp(cluster);
    for (const id of cluster.ids) {
      const client = cluster.client(id);
      await eventually(
        'all calls to work',
        () => Promise.all(callsOf(client, acknowledged)),
        () => true,
      );
    }
    await eventually(
      'equal roots',
      () => cluster.roots(),
      (roots) => new Set(roots).size === 1,
    );
    expect(await cluster.contents('orders', 'ALL')).toEqual(expect.arrayContaining(acknowledged));
    // An error that got this far would have interrupted a coordinator in the middle of an event.
    expect([...logged].filter((line) => /: (timer|writes|key-reads|range-reads):/.test(line))).toEqual([]);
  },
);

test('failing store: health, metrics and the log name a task until it works again', async () => {
  await using started = await startCluster();
  const { cluster, fault, logged } = started;
  const sample = async (name: string) =>
    Number(
      new RegExp(`^mendlog_task_${name}\\{task="tombstone-purge",node="n2"} (.*)`, 'm').exec(
        await cluster.node('n2').service.metrics(),
      )?.[1],
    );
  expect(await sample('failures_total')).toBe(0);

  fault.fails = (_, node) => node === 'n2';
  await eventually('the task to keep failing', () => sample('failing'), Boolean);
  const succeededAt = await sample('last_success_timestamp_seconds');
  const named = ({ task }: { task: string }) => task === 'tombstone-purge';
  const own = await cluster.node('n2').health();
  expect(own.nodes[1]?.failingTasks?.filter(named)).toHaveLength(1);
  expect(own.status).not.toBe('UP');
  expect(JSON.stringify(own)).not.toContain('password');
  expect(logged).toContain(`a background task failed: tombstone-purge: ${BUSY}`);

  fault.fails = (method, node) => node === 'n2' && method === 'partitions';
  await eventually(
    'a peer to name it',
    () => cluster.node('n1').health(),
    ({ status, nodes }) => status === 'DEGRADED' && nodes[1]?.failingTasks?.some(named) === true,
  );

  fault.fails = () => false;
  await untilUp(cluster);
  expect(await sample('failing')).toBe(0);
  expect(await sample('failures_total')).toBeGreaterThanOrEqual(3);
  expect(await sample('last_success_timestamp_seconds')).toBeGreaterThan(succeededAt);
  expect(logged).toContain('a background task works again: tombstone-purge');
});

test('failing store: a node follows a membership change although it cannot read its recovery marker', async () => {
  await using started = await startCluster();
  const { cluster, fault } = started;
  const client = cluster.client('n1');
  await client.partition('orders').append('tea');
  await cluster.start('n4');
  fault.fails = (method, node) => node === 'n2' && method === 'voteNote';
  await client.cluster.change({ add: ['n4'] });
  expect(fault.count).toBeGreaterThan(0);
  fault.fails = () => false;
  await untilUp(cluster);
  await cluster.client('n2').partition('orders').append('milk');
  expect(await cluster.contents('orders', 'ALL')).toEqual(['milk', 'tea']);
});

test('failing store: a node closes while every call fails', async () => {
  await using started = await startCluster();
  const { cluster, fault } = started;
  await cluster.client('n1').partition('orders').append('tea');
  fault.fails = () => true;
  await eventually(
    'failures',
    () => fault.count,
    (count) => count > 50,
  );
  await cluster.stopAll();
  await expect(fetch(cluster.urlOf('n1'))).rejects.toThrow();
});
