// The suite of the whole client API, which runs once for each route to a cluster.

import type { Client, ClientOptions, Partition } from '@mendlog/client';
import { expect, test, vi } from 'vitest';
import { all, allValues } from './collect.ts';
import { countOf } from './count.ts';
import { eventually } from './eventually.ts';
import { NODE_IDS } from './firewalled-cluster.ts';

export type Connect = (options?: Pick<ClientOptions, 'token'>) => Client;

interface Scene {
  readonly client: Client;
  /** A partition that does not exist yet. No other name starts with its name. */
  readonly log: Partition<unknown>;
  readonly connect: Connect;
}

const DAY_MS = 86_400_000;

/** Runs the consumer `worker` until it has caught up. */
async function consumed(log: Partition<unknown>): Promise<unknown[]> {
  const [stop, values] = [new AbortController(), new Set<unknown>()];
  await log.consume(
    'worker',
    (records) => {
      for (const { value } of records) values.add(value);
    },
    { signal: stop.signal, onCaughtUp: () => stop.abort() },
  );
  return [...values];
}

/** Each key lists the methods that its case has to call. */
const CASES: Record<string, (scene: Scene) => Promise<void>> = {
  async 'ready health partition flush close'({ client, log }) {
    await client.ready();
    expect(await client.health()).toMatchObject({ isReady: true, nodes: NODE_IDS.map((id) => ({ id })) });
    void client.partition(log.name).append('a');
    await client.flush();
    expect(await all(log.scan())).toMatchObject([{ value: 'a' }]);
    await client.close();
    await expect(log.append('b')).rejects.toMatchObject({ code: 'CLOSED' });
  },

  async 'log.writeAll log.modify log.head'({ log }) {
    await log.writeAll([{ put: 'k', value: 1, ifAbsent: true }, { append: 'a' }]);
    expect(await log.modify('k', (value) => Number(value) + 1)).toMatchObject({ value: 2 });
    expect(await log.head()).toBe(3);
  },

  async 'log.append log.appendAll log.read log.scan'({ log }) {
    const { version } = await log.append('a', { idempotencyKey: 'once' });
    expect(await log.append('a', { idempotencyKey: 'once' })).toMatchObject({ version });
    await log.appendAll(['b', 'c']);
    await log.appendAll(['d']);
    expect(await log.read(version)).toMatchObject({ value: 'a' });
    expect(await allValues(log.scan())).toEqual(['a', 'b', 'c', 'd']);
  },

  async 'log.put log.putMany log.get log.delete log.entries'({ log }) {
    await log.put('a', 1);
    await log.putMany(Object.entries({ b: 2, c: 3 }));
    await log.delete('b');
    expect(await log.get('a')).toMatchObject({ value: 1 });
    expect((await all(log.entries())).map(({ key }) => key)).toEqual(['a', 'c']);
  },

  async 'query search'({ client, log }) {
    await log.appendAll([{ msg: 'apple' }, { msg: 'pear' }]);
    expect((await client.query(log.name, 'pear')).rows).toHaveLength(1);
    expect(await all(client.search(`${log.name}*`, 'pear'))).toMatchObject([{ partition: log.name, id: 2 }]);
    expect(await countOf(client, log.name, '*')).toBe(2);
  },

  async 'log.tail'({ log }) {
    await log.append('a', { consistency: 'ALL' });
    await using live = log.tail({ onBegin: () => void log.append('b') });
    expect((await live.next()).value).toMatchObject({ value: 'b' });
    for (const from of ['start', new Date(Date.now() - DAY_MS)] as const) {
      await using tail = log.tail({ from });
      const first = (await tail.next()).value;
      await using resumed = log.tail({ from: first?.cursor });
      expect([first?.value, (await resumed.next()).value?.value]).toEqual(['a', 'b']);
    }
  },

  async tail({ client, log }) {
    await client.partition(`${log.name}a`).append('old');
    await using tail = client.tail(`${log.name}*`, { from: 'start' });
    expect((await tail.next()).value).toMatchObject({ partition: `${log.name}a`, value: 'old' });
    await client.partition(`${log.name}b`).append('new');
    expect((await tail.next()).value).toMatchObject({ partition: `${log.name}b`, value: 'new' });
  },

  async 'log.consume consumers.list consumers.reset consumers.restrict consumers.remove'({ client, log }) {
    const { consumers } = client;
    await log.appendAll(['a', 'b']);
    expect(await consumed(log)).toEqual(['a', 'b']);
    await log.append('c');
    expect(await consumers.reset(log.name, 'worker', { to: 'end' })).toMatchObject({ position: 3 });
    const tokens = [(await client.createToken('worker', { read: [log.name] })).id];
    await consumers.restrict(log.name, 'worker', { tokens });
    expect(await consumers.list({ partition: log.name })).toMatchObject([{ name: 'worker', tokens }]);
    await consumers.restrict(log.name, 'worker', { tokens: null });
    await consumers.remove(log.name, 'worker');
    expect(await consumers.list({ partition: log.name })).toEqual([]);
  },

  async 'createPartition ensurePartition log.details log.update log.trim log.drop'({ client, log }) {
    await client.createPartition(log.name, { replicationFactor: 1 });
    expect(await client.ensurePartition(log.name)).toMatchObject({ replicationFactor: 1 });
    await log.update({ consistency: 'ALL' });
    await log.update({ timeZone: 'Europe/Paris' });
    await log.trim((await log.append('a')).version);
    expect(await log.details()).toMatchObject({ consistency: 'ALL', timeZone: 'Europe/Paris', trimmedTo: 1 });
    await log.append('b');
    await using tail = log.tail({ from: 'start' });
    expect((await tail.next()).value).toMatchObject({ value: 'b' });
    await log.drop();
    expect(await log.details()).toBeUndefined();
  },

  async 'consume consumeEach log.consumeEach'({ client, log }) {
    const [stop, names, seen] = [
      new AbortController(),
      [...'abc'].map((letter) => log.name + letter),
      new Set(),
    ];
    await Promise.all(names.map((name) => client.partition(name).append(1)));
    const options = { concurrency: 2, signal: stop.signal, onCaughtUp: () => stop.abort() };
    await client.consume(`${log.name}*`, 'worker', (_, { partition }) => seen.add(partition), options);
    expect(seen).toEqual(new Set(names));
    const [first, second, values] = [new AbortController(), new AbortController(), [] as unknown[]];
    await log.appendAll([1, 2]);
    await log.consumeEach('each', ({ value }) => values.push(value) && first.abort(), {
      signal: first.signal,
    });
    await client.consumeEach(log.name, 'each', ({ value }) => values.push(value) && second.abort(), {
      signal: second.signal,
    });
    expect(values).toEqual([1, 2]);
  },

  async partitions({ client, log }) {
    // No single node holds all of them.
    const names = [...'abcdefghijkl'].map((letter) => log.name + letter);
    await Promise.all(names.map((name) => client.partition(name).append(1)));
    expect((await all(client.partitions())).map(({ name }) => name)).toEqual(expect.arrayContaining(names));
  },

  async 'createToken tokens revokeToken'({ client, log, connect }) {
    const { id, token } = await client.createToken('tenant', { prefix: log.name, read: ['own'] });
    expect(await client.tokens()).toContainEqual(expect.objectContaining({ id }));
    for (const name of ['own', 'hidden']) await client.partition(log.name + name).append(name);
    await using tenant = connect({ token });
    expect(await all(tenant.partitions())).toMatchObject([{ name: 'own' }]);
    expect(await consumed(tenant.partition('own'))).toEqual(['own']);
    for (const from of ['start', 'now'] as const)
      await expect(tenant.partition('hidden').tail({ from }).next()).rejects.toMatchObject({
        code: 'FORBIDDEN',
      });
    await using tail = tenant.partition('own').tail({ from: 'start' });
    expect((await tail.next()).value).toMatchObject({ value: 'own', partition: 'own' });
    await client.revokeToken(id);
    await expect(all(tail)).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
  },

  async 'retention.set retention.list retention.preview retention.remove'({ client: { retention }, log }) {
    await log.append('a');
    expect(JSON.stringify(await retention.preview(log.name, { maxAgeMs: DAY_MS }))).toContain(log.name);
    await retention.set(log.name, { maxAgeMs: DAY_MS });
    expect(await retention.list()).toMatchObject([{ pattern: log.name, maxAgeMs: DAY_MS }]);
    await retention.remove(log.name);
    expect(await retention.list()).toEqual([]);
  },

  async 'erase log.erase cluster.wipe'({ client, log }) {
    const [first] = await log.appendAll(['one', 'two', 'three']);
    expect(await log.erase([first?.version ?? ''])).toMatchObject({ erased: [{ version: first?.version }] });
    expect(await client.erase(log.name, 'two')).toMatchObject({ erased: 1, isComplete: true });
    expect(await client.cluster.wipe()).toMatchObject({ isComplete: true });
    expect(await all(log.scan())).toMatchObject([{ value: 'three' }]);
  },

  async 'cluster.verify cluster.proof cluster.history cluster.losses cluster.acknowledgeLoss'({
    client: { cluster },
    log,
  }) {
    await log.append('a', { consistency: 'ALL' });
    expect(await cluster.verify({ partition: log.name })).toMatchObject({ isEqual: true });
    expect(await cluster.proof({ partition: log.name })).toMatchObject({ total: 1 });
    expect(await cluster.history()).toMatchObject({ incidents: expect.any(Array) });
    expect(await cluster.losses()).toMatchObject({ losses: [] });
    await expect(cluster.acknowledgeLoss('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  },

  async 'cluster.jobs cluster.pauseJob cluster.resumeJob cluster.cancelJob'({ client: { cluster } }) {
    expect(await cluster.jobs()).toMatchObject({ jobs: expect.any(Array) });
    for (const method of ['pauseJob', 'resumeJob', 'cancelJob'] as const)
      await expect(cluster[method]('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  },

  async 'cluster.pauseRepair cluster.resumeRepair cluster.healingLimit cluster.setHealingLimit'({
    client: { cluster },
  }) {
    expect(await cluster.pauseRepair()).toEqual({ paused: true });
    expect(await cluster.resumeRepair()).toEqual({ paused: false });
    await cluster.setHealingLimit(5_000_000);
    await eventually(
      'the limit',
      () => cluster.healingLimit(),
      (limit) => limit.bytesPerSecondMax === 5_000_000,
    );
    expect(await cluster.setHealingLimit(null)).toMatchObject({ source: 'setting' });
  },

  async 'cluster.status cluster.plan cluster.change cluster.abort'({ client: { cluster }, log }) {
    await expect(cluster.abort()).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: expect.stringContaining('change'),
    });
    await log.append('before');
    await using tail = log.tail({ from: 'start' });
    await tail.next();
    const replicationFactor = (await cluster.status()).replicationFactor === 3 ? 2 : 3;
    expect(await cluster.plan({ replicationFactor })).toMatchObject({ nodes: NODE_IDS, replicationFactor });
    expect(await cluster.change({ replicationFactor })).toMatchObject({ replicationFactor });
    await log.append('after');
    await eventually(
      'the record',
      () => tail.next(),
      ({ value }) => value?.value === 'after',
    );
  },
};

export const COVERED_METHODS = Object.keys(CASES).flatMap((methods) => methods.split(' '));

type Methods = Record<string, () => unknown>;

/** Finds every method of a client and of a partition, and maps a name such as `cluster.plan` to its object. */
export function methodsOf(client: Client, log: Partition<unknown>): Map<string, Methods> {
  const methods = new Map<string, Methods>();
  for (const [name, member] of Object.entries({ ...client, log })) {
    if (typeof member === 'function') methods.set(name, Object(client));
    else
      for (const method of [member, Object.getPrototypeOf(member)].flatMap(Object.getOwnPropertyNames))
        if (!(method in {}) && typeof Reflect.get(member, method) === 'function')
          methods.set(`${name}.${method}`, Object(member));
  }
  return methods;
}

let partitions = 0;

/** The name of each case, which lists its methods. */
export const CASE_NAMES = Object.keys(CASES);

/** Runs one case with a new client, and checks that it calls its methods. */
export async function runCase(methods: string, connect: Connect): Promise<void> {
  await using client = connect();
  const log = client.partition(`case${++partitions}.${methods.includes('log.writeAll') ? '@serial' : ''}`);
  const owners = methodsOf(client, log);
  const spies = methods.split(' ').map((name) => vi.spyOn(owners.get(name) ?? {}, name.replace(/.*\./, '')));
  await CASES[methods]?.({ client, log, connect });
  for (const spy of spies) expect(spy).toHaveBeenCalled();
}

/** Declares the tests. `connect` creates a client of a FirewalledCluster. */
export function testClientApi(route: string, connect: Connect): void {
  for (const methods of CASE_NAMES)
    test(`client API: ${methods} (${route})`, () => runCase(methods, connect));
}
