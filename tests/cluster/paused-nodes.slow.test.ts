// The whole client API over every route, while the nodes' processes pause in turn (SIGSTOP, SIGCONT). No call may fail.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { CASE_NAMES, type Connect, runCase } from '@mendlog/test-support/client-api';
import { FirewalledCluster, NODE_IDS } from '@mendlog/test-support/firewalled-cluster';
import { increment, PARTITION_KINDS, startCounting } from '@mendlog/test-support/partition-kinds';
import { expect, onTestFinished, test } from 'vitest';

/** Somewhat less than the 1.2 s that must fail no call, because a busy machine lengthens a pause. */
const PAUSE_MS = 1100;
const GAP_MS = 900;
const TIMEOUT_MS = 120_000;
/** The cases that change the whole cluster or need it at rest, and so cannot run beside the others. */
const EXCLUSIVE = CASE_NAMES.filter((name) => /cluster\.(wipe|change|pauseRepair|verify)/.test(name));

type Routes = Readonly<Record<string, Connect>>;
type Work = readonly [name: string, run: () => Promise<unknown>];

async function clusterOf(options: Parameters<FirewalledCluster['open']>[0]): Promise<FirewalledCluster> {
  const cluster = new FirewalledCluster();
  onTestFinished(() => cluster.close());
  await cluster.open(options);
  return cluster;
}

function through(url: string): Connect {
  return (options) => createClient({ nodes: [url], ...options });
}

/** Writes that cannot be repeated, to partitions of every coordinator. A key is put again before its last put ends. */
async function writeKeys(connect: Connect, route: string, suffix: string): Promise<void> {
  await using client = connect();
  const write = async (name: string, consistency: 'QUORUM' | 'ALL'): Promise<void> => {
    const log = client.partition(`keys-${route.replaceAll(' ', '-')}-${name}${suffix}`);
    const count = Number((await log.get('count'))?.value ?? 0);
    const writes = Array.from({ length: 8 }, async (_, i) => {
      await delay(100 * i);
      await Promise.all([
        log.put('key', i, { consistency }),
        log.append(i, { consistency }),
        log.delete('other', { consistency }),
      ]);
    });
    const [sum] = await Promise.all([increment(log, 'count'), ...writes]);
    expect(sum).toBe(count + 1);
    expect(await log.get('key', { consistency })).toMatchObject({ value: 7 });
  };
  await Promise.all([...'abcdef'].map((name) => write(name, name === 'f' ? 'ALL' : 'QUORUM')));
}

/** Puts and deletes over REST and tRPC, to partitions of every coordinator. */
async function writeOverHttp(url: string, suffix: string): Promise<void> {
  const send = async (method: string, path: string, body?: object): Promise<void> => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(url + path, {
      method,
      ...(body && { headers, body: JSON.stringify(body) }),
    });
    expect(response.ok, `${method} ${path}: ${await response.text()}`).toBe(true);
  };
  await Promise.all(
    [...'abcdef'].flatMap((name) => [
      send('PUT', `/api/keys/http-${name}${suffix}/rest`, { message: 'a' }),
      send('DELETE', `/api/keys/http-${name}${suffix}/other`),
      send('POST', '/trpc/records.put', { partitionId: `http-${name}${suffix}`, key: 'trpc', message: 'a' }),
    ]),
  );
}

/** Runs the suite over the routes while the nodes pause, and returns the failures. */
async function failuresOf(
  cluster: FirewalledCluster,
  { paused, routes, urls = [] }: { paused: readonly string[]; routes: Routes; urls?: readonly string[] },
): Promise<string[]> {
  const failures: string[] = [];
  const attempt = ([name, run]: Work) => run().catch((thrown) => failures.push(`${name}: ${thrown.stack}`));
  const pause = async (id: string): Promise<void> => {
    cluster.signal(id, 'SIGSTOP');
    await delay(PAUSE_MS);
    cluster.signal(id, 'SIGCONT');
  };
  const onEachRoute = (methods: string): Work[] =>
    Object.entries(routes).map(([route, connect]) => [
      `${methods} (${route})`,
      () => runCase(methods, connect),
    ]);
  const loops: Work[][] = [
    ...CASE_NAMES.filter((methods) => !EXCLUSIVE.includes(methods)).map(onEachRoute),
    ...PARTITION_KINDS.flatMap(({ kind, suffix }) => [
      ...Object.entries(routes).map(([route, connect]): Work[] => [
        [`${route} (${kind})`, () => writeKeys(connect, route, suffix)],
      ]),
      ...urls.map((url): Work[] => [[`${url} (${kind})`, () => writeOverHttp(url, suffix)]]),
    ]),
  ];
  let isPausing = true;
  const running = loops.map(async (works) => {
    while (isPausing) for (const work of works) await attempt(work).then(() => delay(150));
  });
  for (const id of paused) await delay(GAP_MS).then(() => pause(id));
  isPausing = false;
  await Promise.all(running);

  // Each of these begins with a pause, and they take turns over the routes and the nodes.
  for (const [i, methods] of EXCLUSIVE.entries()) {
    const works = onEachRoute(methods);
    await cluster.untilUp();
    const pausing = pause(paused[i % paused.length] as string);
    for (const work of [...works.splice(i % works.length), ...works]) await attempt(work);
    await pausing;
  }
  return failures;
}

test(
  'paused nodes: no call fails for a client of all nodes',
  async () => {
    const cluster = await clusterOf({ processes: NODE_IDS });
    const routes = { direct: through(String(cluster.peers.n1)) };
    expect(await failuresOf(cluster, { paused: NODE_IDS, routes })).toEqual([]);
  },
  TIMEOUT_MS,
);

test.each(PARTITION_KINDS)(
  'paused nodes: no write in flight fails, although new ones go to another node ($kind)',
  async ({ suffix }) => {
    const cluster = await clusterOf({ processes: NODE_IDS });
    await using busy = through(cluster.urlOf('n1'))();
    await using other = through(cluster.urlOf('n2'))();
    const names = [...'abcdefgh'].map((name) => name + suffix);
    await using counting = startCounting(names.map((name) => busy.partition(name)));
    const arrivals: Promise<unknown>[] = [];
    for (const id of NODE_IDS) {
      await cluster.untilUp();
      await counting.progress();
      cluster.signal(id, 'SIGSTOP');
      const arriving = setInterval(() => {
        const put = (name: string) =>
          other
            .partition(name)
            .put(`k${arrivals.length}`, 0)
            .then(() => [], String);
        arrivals.push(...names.map(put));
      }, 100);
      await delay(PAUSE_MS);
      cluster.signal(id, 'SIGCONT');
      clearInterval(arriving);
    }
    await counting.progress();
    expect([...(await counting.stop()), ...(await Promise.all(arrivals)).flat()]).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'paused nodes: no call fails through a gateway or a single node, nor over REST and tRPC',
  async () => {
    const cluster = await clusterOf({ processes: NODE_IDS });
    cluster.setFirewall('refuse');
    const [gateway, node] = [cluster.urlOf('gateway'), cluster.urlOf('n1')];
    const routes = { 'through a gateway': through(gateway), 'through a node': through(node) };
    expect(await failuresOf(cluster, { paused: NODE_IDS, routes, urls: [gateway, node] })).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'paused nodes: no call fails in process, in a worker or through a mount',
  async () => {
    const paused = ['n3', 'n4'];
    const cluster = await clusterOf({ worker: 'n2', processes: paused });
    cluster.setFirewall('refuse');
    const handler = cluster.node('n1').handler('/logs', { open: true });
    const app = createServer(handler).on('upgrade', handler.upgrade);
    onTestFinished(() => void app.close());
    await once(app.listen(0, '127.0.0.1'), 'listening');
    const routes: Routes = {
      'in process': (options) => cluster.node('n1').client(options),
      'in a worker': (options) => cluster.node('n2').client(options),
      'through a mount': through(`http://127.0.0.1:${(app.address() as AddressInfo).port}/logs`),
    };
    expect(await failuresOf(cluster, { paused, routes })).toEqual([]);
  },
  TIMEOUT_MS,
);
