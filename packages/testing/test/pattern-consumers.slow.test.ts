// A consumer over patterns: its dispatcher on a node, and its workers.
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type ConsumePatternOptions, createClient, type TailGap } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import type { NodeCalls } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually } from '@mendlog/test-support/eventually';
import { expect, test, vi } from 'vitest';
import { PartitionTurn } from '../../client/src/consumers/partition-turn.ts';

const numbers = (count: number) => [...Array(count).keys()];

/** Runs the consumer `c` over `e.*` until it is disposed of. */
function startWorker(
  client: Client,
  options: ConsumePatternOptions = {},
  handle = async (_value: unknown, _partition: string): Promise<unknown> => undefined,
) {
  const [stop, caughtUp] = [new AbortController(), Promise.withResolvers<void>()];
  const [values, errors] = [[] as unknown[], [] as string[]];
  const running = client.consumeEach(
    'e.*',
    'c',
    async ({ value }, { partition }) => {
      values.push(value);
      await handle(value, partition);
    },
    {
      signal: stop.signal,
      onCaughtUp: caughtUp.resolve,
      onError: (error) => errors.push(String(error)),
      ...options,
    },
  );
  running.catch(() => {});
  return {
    values,
    errors,
    caughtUp: () => Promise.race([caughtUp.promise, running]),
    until: (count: number) => eventually(`${count} records`, () => values.length >= count),
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}

async function catchUp(client: Client, options?: ConsumePatternOptions): Promise<unknown[]> {
  const worker = startWorker(client, options);
  await worker.caughtUp();
  await worker[Symbol.asyncDispose]();
  return worker.values.sort();
}

/** A worker that makes its calls by hand. */
function callsOf(client: Client, owner: string) {
  const send = <Result>(how: (calls: NodeCalls['consuming']) => Promise<Result>) =>
    poolOf(client).read('', ({ call }) => how(call.consuming));
  const worker = { name: 'c', owner, from: 'start', patterns: ['e.*'], except: [], concurrency: 1 } as const;
  let calls = 0;
  return {
    take: (held: [partition: string, turn: number][] = [], sequence = ++calls) =>
      send(({ take }) =>
        take.mutate({ ...worker, leaseMs: 60_000, held, sequence, isCaughtUp: true, isNeeded: false }),
      ),
    commit: (commit: Parameters<NodeCalls['consuming']['commit']['mutate']>[0]['commits'][number]) =>
      send((calls) => calls.commit.mutate({ name: 'c', owner, commits: [commit] })),
  };
}

test('pattern: a new partition is found while the worker waits', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  let arrival = Promise.withResolvers<void>();
  await using worker = startWorker(client, {}, async () => arrival.resolve());
  await worker.caughtUp();
  const waitsMs: number[] = [];
  for (const i of numbers(15)) {
    arrival = Promise.withResolvers();
    await client.partition(`e.${i}`).append(i);
    const writtenMs = performance.now();
    await arrival.promise;
    waitsMs.push(performance.now() - writtenMs);
  }
  // Each record is written just after a call has begun, which ends after a second if nothing wakes it.
  expect(waitsMs.sort((a, b) => a - b)[7]).toBeLessThan(500);
});

test('pattern: what was removed unhandled is a gap, unless it was dropped or predates the first run', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const write = (name: string, ...values: string[]) => client.partition(name).appendAll(values);
  await write('e.known', 'known');
  await write('e.older', 'removed', 'older');
  await write('e.empty', 'removed');
  for (const name of ['e.older', 'e.empty']) await client.partition(name).trim(1);
  expect(await catchUp(client)).toEqual(['known', 'older']);

  for (const name of ['e.older', 'e.dropped']) {
    await write(name, 'dropped');
    await client.partition(name).drop();
  }
  expect(await catchUp(client)).toEqual([]);

  for (const [partition, counter] of [
    ['e.known', 2],
    ['e.new', 1],
  ] as const) {
    await write(partition, 'missed');
    await client.partition(partition).trim(counter);
    const gap = { partition, cause: 'trim', from: counter, to: counter };
    await expect(catchUp(client)).rejects.toMatchObject({ code: 'RECORDS_MISSED', details: gap });
    const gaps: TailGap[] = [];
    await catchUp(client, { onGap: (one) => gaps.push(one) });
    expect(gaps).toEqual([gap]);
  }
  expect(await catchUp(client)).toEqual([]);
});

test('pattern: no first run is forgotten, however many other patterns the consumer has had', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const runOn = (patterns: string[]) => {
    const stop = new AbortController();
    const options = { from: 'end', signal: stop.signal, onCaughtUp: () => stop.abort() } as const;
    return client.consume(patterns, 'c', () => {}, options);
  };
  const longNames = (group: string) => numbers(1000).map((i) => `${group}.${i}`.padEnd(100, 'x'));
  expect(await catchUp(client, { from: 'end' })).toEqual([]);
  // A name takes room only once.
  for (const i of numbers(17)) await runOn([`other${i}.*`, ...longNames('a').slice(0, 200)]);
  for (const group of ['a', 'b', 'c']) await runOn(longNames(group));
  await expect(runOn(['more.*'])).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await client.partition('e.a').append('owed');
  expect(await catchUp(client, { from: 'end' })).toEqual(['owed']);
});

test('pattern: a rolling restart repeats nothing, and no partition runs in two workers', async () => {
  await using cluster = await BareCluster.start(3);
  const connect = () => createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });
  await using writer = connect();
  await using first = connect();
  await using second = connect();
  const [busy, overlaps, handled] = [new Set<string>(), [] as string[], [] as number[]];
  const handle = async (value: unknown, partition: string) => {
    if (busy.has(partition)) overlaps.push(partition);
    busy.add(partition);
    // Some handlers outlast a change of coordinator.
    await delay(Number(value) % 20 === 0 ? 400 : 5);
    handled.push(Number(value));
    busy.delete(partition);
  };
  let [written, isDone] = [0, false];
  {
    await using a = startWorker(first, { concurrency: 3 }, handle);
    await using b = startWorker(second, { concurrency: 3 }, handle);
    const writing = (async () => {
      for (; !isDone; await delay(20))
        await writer.partition(`e.${written % 7}`).append(written, { idempotencyKey: `${written++}` });
    })();
    const progress = async () => {
      const target = written + 20;
      await eventually('more records', () => handled.length >= target);
    };
    for (const id of cluster.ids) {
      await progress();
      await cluster.stop(id);
      await progress();
      await cluster.start(id);
      await cluster.allSeen();
    }
    await progress();
    isDone = true;
    await writing;
    await eventually('all records', () => new Set(handled).size === written);
    expect(Math.min(a.values.length, b.values.length)).toBeGreaterThan(0);
  }
  expect(overlaps).toEqual([]);
  const byPartition = (x: number, y: number) => (x % 7) - (y % 7);
  expect(handled.toSorted(byPartition)).toEqual(numbers(written).sort(byPartition));
}, 120_000);

test('pattern: an idle partition that moves to other nodes keeps its position, so its retention goes on', async () => {
  await using cluster = await BareCluster.start(3, { retention: { intervalMs: 200 } });
  const added = ['n4', 'n5', 'n6'];
  for (const id of added) await cluster.start(id);
  await using client = createClient({ nodes: Object.values(cluster.urls), timeoutMs: 20_000 });
  await client.createPartition('e.a', { waitFor: 'c' });
  const log = client.partition('e.a');
  await log.appendAll([1, 2], { consistency: 'ALL' });
  await using worker = startWorker(client);
  await worker.caughtUp();
  await client.cluster.change({ add: added });
  await client.cluster.change({ remove: ['n1', 'n2', 'n3'] });
  await log.update({ retention: { maxAgeMs: 1000 } });
  await eventually('the trim', async () => (await log.details())?.trimmedTo === 2);
  await log.append(3);
  await eventually('the last record', () => worker.values.includes(3));
  expect([...new Set(worker.values)]).toEqual([1, 2, 3]);
}, 120_000);

test('pattern: it takes turns with the consumer of one partition that has its name', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const [log, stop, gate] = [client.partition('e.a'), new AbortController(), Promise.withResolvers<void>()];
  await log.append('first');
  await using worker = startWorker(client, {}, () => gate.promise);
  await worker.until(1);
  const single: unknown[] = [];
  const state = { isActive: false };
  const running = log.consumeEach('c', ({ value }) => single.push(value), {
    signal: stop.signal,
    onActive: (isActive) => Object.assign(state, { isActive }),
  });
  const renewal = { partitionId: 'e.a', name: 'c', owner: 'other', from: 'start' } as const;
  expect(await poolOf(client).read('', ({ call }) => call.consuming.renew.mutate(renewal))).toEqual({});
  gate.resolve();
  await eventually('the takeover', () => state.isActive);
  await log.append('second');
  await client.partition('e.b').append('elsewhere');
  await worker.until(2);
  await eventually('the commit', async () => (await client.consumers.list())[0]?.position === 2);
  stop.abort();
  await running;
  await log.append('third');
  await worker.until(3);
  expect([worker.values, single]).toEqual([['first', 'elsewhere', 'third'], ['second']]);
});

test('pattern: a reset, a restriction and a removal apply while it runs', async () => {
  await using cluster = await BareCluster.start(1);
  const owner = cluster.client('n1');
  const [old, replacement] = [
    await owner.createToken('job', { read: ['e.*'] }),
    await owner.createToken('job', { read: ['e.*'] }),
  ];
  const log = owner.partition('e.a');
  await log.appendAll([1, 2]);
  {
    await using worker = startWorker(cluster.client('n1', { token: old.token }));
    await worker.caughtUp();
    await expect(owner.consumers.remove('e.a', 'c')).rejects.toThrow('is active');
    await owner.consumers.reset('e.a', 'c', { to: 'start' });
    await worker.until(4);
    await eventually('the commit', async () => (await owner.consumers.list())[0]?.lag === 0);

    await owner.consumers.restrict('e.a', 'c', { tokens: [replacement.id] });
    await log.append(3);
    await eventually('the refusal', () => worker.errors.join().includes('e.a is left out'));
    // The two tokens share a dispatcher, but not the refusal.
    expect(await catchUp(cluster.client('n1', { token: replacement.token }))).toEqual([3]);
    await log.append(4);
    await owner.consumers.restrict('e.a', 'c', { tokens: null });
    await worker.until(5);
    expect(worker.values).toEqual([1, 2, 1, 2, 4]);
  }
  await log.trim(2);
  await owner.consumers.remove('e.a', 'c');
  expect(await catchUp(cluster.client('n1', { token: old.token }))).toEqual([3, 4]);
});

test('pattern: a worker catches up while another collects records in an open turn', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.partition('e.a').append(1);
  await using first = startWorker(client, { batchWaitMs: 50 });
  await first.caughtUp();
  await client.partition('e.a').append(2);
  await first.until(2);
  await using second = startWorker(client, { batchWaitMs: 50 });
  await second.caughtUp();
  expect([...first.values, ...second.values]).toEqual([1, 2]);
});

/** Appends to `e.a`, and resolves to the worker's next turn there. */
async function nextTurn(client: Client, { take }: ReturnType<typeof callsOf>) {
  await client.partition('e.a').append('value');
  const { turns } = await eventually('a turn', take, (response) => response.turns.length > 0);
  return { partition: 'e.a', generation: turns[0]?.generation ?? '', turn: turns[0]?.turn ?? 0 };
}

async function restart(cluster: BareCluster, client: Client) {
  await cluster.stop('n1');
  await cluster.start('n1');
  await eventually('the connection', () =>
    client
      .partition('e.a')
      .details()
      .catch(() => undefined),
  );
}

const ENDING = { cursor: { counter: 1, places: [] }, state: 'done', restMs: 0 };

test.for(['the same dispatcher', 'the next dispatcher'])(
  'dispatcher: a commit that is sent again to %s does not end a later turn',
  async (which) => {
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    const me = callsOf(client, 'me');
    const last = { ...(await nextTurn(client, me)), ...ENDING };
    expect(await me.commit(last)).toEqual([true]);
    const later = await nextTurn(client, me);
    if (which === 'the next dispatcher') {
      await restart(cluster, client);
      await me.take([['e.a', later.turn]]);
    }
    expect([await me.commit(last), await me.commit(later)]).toEqual([[false], [true]]);
  },
);

test('dispatcher: a call that arrives after its repetition frees no turn', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const me = callsOf(client, 'me');
  const turn = await nextTurn(client, me);
  await expect(me.take([], 0)).rejects.toThrow('given up');
  expect(await me.commit(turn)).toEqual([true]);
});

test.for(['first', 'last'])(
  'dispatcher: of two workers that claim a partition from the next one, the later turn keeps it (it calls %s)',
  async (order) => {
    await using cluster = await BareCluster.start(1);
    const client = cluster.client('n1');
    const [former, current] = [callsOf(client, 'former'), callsOf(client, 'current')];
    const ended = await nextTurn(client, former);
    await former.commit({ ...ended, ...ENDING });
    const running = await nextTurn(client, current);
    await former.take();
    await restart(cluster, client);
    // The former worker repeats a call that it began before its turn ended.
    const claims = [() => former.take([['e.a', ended.turn]]), () => current.take([['e.a', running.turn]])];
    for (const claim of order === 'last' ? claims : claims.toReversed()) await claim();
    expect(await former.take()).toMatchObject({ turns: [] });
    expect(await current.commit({ ...running, ...ENDING })).toEqual([true]);
    expect((await nextTurn(client, former)).turn).toBeGreaterThan(running.turn);
  },
);

test("dispatcher: a token can neither hold nor commit another's position", async () => {
  await using cluster = await BareCluster.start(1);
  const owner = cluster.client('n1');
  const as = async (name: string, read: string[]) =>
    cluster.client('n1', { token: (await owner.createToken(name, { read })).token });
  const service = await as('service', ['e.*']);
  await owner.partition('e.a').append(1);
  await catchUp(service);
  for (const other of [await as('reader', ['e.*']), await as('stranger', ['other'])]) {
    const { take, commit } = callsOf(other, 'other');
    expect(await take([['e.a', 1]])).toMatchObject({ turns: [], droppedTo: [null] });
    const cursor = { counter: 9, places: [] };
    expect(await commit({ partition: 'e.a', generation: 'pattern', cursor })).toEqual([false]);
  }
  await owner.partition('e.a').append(2);
  expect(await catchUp(service)).toEqual([2]);
});

test('first pages: they hold only what the token of this call may read', async () => {
  await using cluster = await BareCluster.start(1);
  const owner = cluster.client('n1');
  const as = async (read: string[]) => {
    const { token } = await owner.createToken('job', { read, append: ['e.*'], prefix: 'acme.' });
    return callsOf(cluster.client('n1', { token }), 'me');
  };
  const news = ({ take }: ReturnType<typeof callsOf>) =>
    eventually('news', take, ({ turns, refused }) => turns.length + refused.length > 0);
  for (const name of ['e.b', 'acme.e.a']) await owner.partition(name).append(name);
  expect(await news(await as(['e.*']))).toMatchObject({ turns: [{ partition: 'e.a' }], refused: [] });
  // The same worker now has a narrower token of the same name.
  expect(await news(await as(['e.b']))).toMatchObject({ turns: [], refused: [{ partition: 'e.a' }] });
});

test('first pages: a call that waits gets none once its token is revoked (I18)', async () => {
  await using cluster = await BareCluster.start(1);
  const owner = cluster.client('n1');
  const { id, token } = await owner.createToken('job', { read: ['e.*'] });
  const { take } = callsOf(cluster.client('n1', { token, timeoutMs: 2000 }), 'me');
  await take();
  const waiting = take().then(
    ({ turns }) => turns,
    () => [],
  );
  await owner.revokeToken(id);
  await owner.partition('e.a').append('secret');
  expect(await waiting).toEqual([]);
});

test("first pages: they obey the consumer's start and batch size", async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const log = client.partition('e.a');
  await log.append('early');
  const from = new Date(Date.now() + 1);
  await eventually('a later time', () => Date.now() > from.getTime());
  await log.appendAll(numbers(5));
  const [stop, batches] = [new AbortController(), [] as unknown[][]];
  await client.consume('e.*', 'c', (records) => batches.push(records.map(({ value }) => value)), {
    from,
    batchRecordsMax: 2,
    signal: stop.signal,
    onCaughtUp: () => stop.abort(),
  });
  expect(batches).toEqual([[0, 1], [2, 3], [4]]);
});

/** Starts a worker with one slot, which takes turns ahead because they are short, until it sticks in a handler. */
async function startStuckWorker(client: Client) {
  await Promise.all(numbers(200).map((i) => client.partition(`e.${i}`).append(i)));
  const [stuck, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let count = 0;
  const worker = startWorker(client, { concurrency: 1 }, async () => {
    if (++count !== 20) return;
    stuck.resolve();
    await gate.promise;
  });
  await stuck.promise;
  return Object.assign(worker, { resume: gate.resolve });
}

test('turns ahead: a worker that is stuck gives them to another', async () => {
  await using cluster = await BareCluster.start(1);
  await using first = await startStuckWorker(cluster.client('n1'));
  await using second = startWorker(cluster.client('n1'));
  await second.until(180).finally(first.resume);
  await Promise.all([first.caughtUp(), second.caughtUp()]);
  expect([...first.values, ...second.values].sort()).toEqual(numbers(200).sort());
});

test('turns ahead: none begins after the lease of a worker that was blocked', async () => {
  await using cluster = await BareCluster.start(1);
  await using worker = await startStuckWorker(cluster.client('n1'));
  await cluster.stop('n1');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CONSUMER_LEASE_MS);
  worker.resume();
  // A turn that began would need no node, because it has its pages.
  await delay(100);
  const handled = worker.values.length;
  await cluster.start('n1');
  expect(handled).toBe(20);
  await eventually('all records', () => new Set(worker.values).size === 200);
});

test('pattern: it survives an outage during which a turn yields its slot without committing', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1', { timeoutMs: 2000 });
  const gate = Promise.withResolvers<void>();
  await client.partition('e.a').append(1);
  const options = { concurrency: 1, batchWaitMs: 10 };
  await using worker = startWorker(client, options, async (value) => value === 2 && (await gate.promise));
  await worker.caughtUp();
  await client.partition('e.a').append(2);
  await worker.until(2);
  const review = vi.spyOn(PartitionTurn.prototype, 'canYield');
  await client.partition('e.b').append(3);
  await eventually('e.b to wait for the slot', () => review.mock.calls.length > 0).finally(() =>
    review.mockRestore(),
  );
  await cluster.stop('n1');
  gate.resolve();
  await eventually('a failed commit', () => worker.errors.join().includes('e.a may be delivered again'));
  await cluster.start('n1');
  await worker.until(4);
  expect(worker.values.sort()).toEqual([1, 2, 2, 3]);
});
