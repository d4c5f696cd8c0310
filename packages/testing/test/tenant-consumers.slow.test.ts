// Consumers in the life of a service: deploys, bad records, drops and many partitions.
import { setTimeout as delay } from 'node:timers/promises';
import { createClient, type TailCursor } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { eventually } from '@mendlog/test-support/eventually';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const ALL = { consistency: 'ALL' } as const;
const numbers = (count: number) => [...Array(count).keys()];

function job() {
  const stop = new AbortController();
  return { stop, options: { signal: stop.signal, onCaughtUp: () => stop.abort(), onError() {} } };
}

test.each(['appends', 'overwritten keys'])(
  'consume: a successor on another replica repeats nothing of a backlog (%s)',
  async (kind) => {
    await using cluster = await startCluster();
    const log = cluster.client.partition('log');
    if (kind === 'appends') await log.appendAll(numbers(3000), ALL);
    else
      await log.putMany(
        numbers(6000).map((i) => [`k${i >> 1}`, i >> 1]),
        ALL,
      );
    const seen: unknown[] = [];
    const work = async (count: number) => {
      const { stop, options } = job();
      await log.consume(
        'c',
        (records, { markHandled }) => {
          if (seen.push(...records.map(({ value }) => value)) >= count) stop.abort();
          markHandled(records);
        },
        { ...options, batchRecordsMax: 100 },
      );
    };
    await work(2000);
    for (const id of (await log.details())?.primaries.slice(0, 2) ?? []) {
      await cluster.kill(id);
      await work(seen.length + 500);
      await cluster.restart(id);
    }
    // On a busy machine, puts that wait for a slow node are stored after later ones.
    const stored = await Array.fromAsync(log.scan(), ({ value }) => Number(value));
    expect(stored.toSorted((a, b) => a - b)).toEqual(numbers(3000));
    expect(seen).toEqual(stored);
  },
);

test('tail: a saved cursor resumes in the middle of a backlog on another replica', async () => {
  await using cluster = await startCluster();
  const log = cluster.client.partition('log');
  await log.appendAll(numbers(3000), ALL);
  let from: TailCursor | undefined;
  for await (const { value, cursor } of log.tail({ from: 'start' })) {
    from = JSON.parse(JSON.stringify(cursor));
    if (value === 1999) break;
  }
  await cluster.kill((await log.details())?.primaries[0] ?? '');
  await using resumed = log.tail({ from });
  expect((await resumed.next()).value?.value).toBe(2000);
});

test.each(['throws', 'hangs'])(
  'consume: marked records are not repeated around one whose handler %s',
  async (fault) => {
    await using cluster = await startCluster({ nodes: 1 });
    const log = cluster.client.partition('log');
    await log.appendAll(numbers(20));
    const sent: unknown[] = [];
    const failsOnce = new Set<unknown>([12]);
    await log.consume(
      'c',
      async (records, { markHandled }) => {
        for (const record of records) {
          if (record.value === 7)
            await new Promise((_, reject) => fault === 'throws' && reject(new Error('bad')));
          if (failsOnce.delete(record.value)) throw new Error('busy');
          sent.push(record.value);
          markHandled(record);
        }
      },
      { ...job().options, deadLetter: 'dead', attemptsMax: 2, handlerTimeoutMs: 100 },
    );
    expect(sent).toEqual(numbers(20).filter((value) => value !== 7));
    expect(await all(cluster.client.partition('dead').scan())).toMatchObject([{ value: 7 }]);
  },
);

test('consume: a mark is committed while the handler runs, and a drop ends the batch without dead letters', async () => {
  await using cluster = await startCluster();
  const { client } = cluster;
  const log = client.partition('log');
  await log.appendAll(['a', 'b']);
  const { stop, options } = job();
  const calls: string[] = [];
  const running = log.consume(
    'c',
    async (records, { signal, markHandled }) => {
      if (calls.push(records.map(({ value }) => value).join('')) > 1) return stop.abort();
      for (const first of records.slice(0, 1)) markHandled(first);
      await new Promise((_, reject) => signal.addEventListener('abort', reject));
    },
    { ...options, onCaughtUp: undefined, deadLetter: 'dead', attemptsMax: 1, onGap() {} },
  );
  await eventually('the commit', async () => (await client.consumers.list())[0]?.position === 1);
  await log.drop();
  await log.append('new');
  await running;
  expect(calls).toEqual(['ab', 'new']);
  expect(await client.partition('dead').details()).toBeUndefined();
});

test('consumers: at the limit, only those of dropped partitions make room', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  for (const kind of ['consumer', 'progress'])
    await client
      .partition('__mendlog.consumers')
      .putMany(numbers(10_000).map((i) => [`${kind}/p${i}/c`, { generation: 'g', position: 1 }]));
  const names = ['p1', 'p2', 'p3'];
  for (const name of names) await client.partition(name).append(1);
  await client.partition('p2').trim(1);
  await client.partition('p3').drop();
  await client.consumers.reset('new', 'c', { to: 'start' });
  const left = await Promise.all(names.map((partition) => client.consumers.list({ partition })));
  expect(left.map(({ length }) => length)).toEqual([1, 1, 0]);
  await expect(client.consumers.reset('next', 'c', { to: 'start' })).rejects.toMatchObject({
    code: 'TOO_LARGE',
  });
});

test('client.consume: workers share partitions, find new ones, and repeat nothing when they are replaced', async () => {
  await using cluster = await startCluster();
  const seen: unknown[] = [];
  const start = () => {
    const [client, { stop, options }] = [createClient({ nodes: cluster.urls }), job()];
    const state = { records: 0 };
    const running = client.consume(
      'events.*',
      'c',
      (records) => {
        state.records += records.length;
        seen.push(...records.map(({ value }) => value));
      },
      { ...options, onCaughtUp: undefined, concurrency: 2, except: ['events.x*'] },
    );
    return {
      state,
      stop: () =>
        Promise.resolve(stop.abort())
          .then(() => running)
          .finally(() => client.close()),
    };
  };
  for (const name of ['events.x1', 'other']) await cluster.client.partition(name).append(name);
  const workers = numbers(3).map(start);
  let written = 0;
  for (const round of numbers(3)) {
    await eventually('each worker to get work', async () => {
      await cluster.client.partition(`events.${written % (10 + 5 * round)}`).append(written++);
      return workers.every(({ state }) => state.records > 0);
    });
    await workers[round]?.stop();
    workers[round] = start();
  }
  await eventually('all records', () => seen.length >= written);
  await Promise.all(workers.map(({ stop }) => stop()));
  expect(seen.sort()).toEqual(numbers(written).sort());
});

test('client.consume: failing partitions give up their slot, and keep their count of attempts', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  for (const name of ['e.bad1', 'e.bad2', 'e.good']) await client.partition(name).append(name);
  const calls: string[] = [];
  await client.consume(
    'e.*',
    'c',
    (_, { partition }) => {
      calls.push(partition);
      if (partition !== 'e.good') throw new Error('down');
    },
    { ...job().options, concurrency: 1, deadLetter: 'e.dead', attemptsMax: 3 },
  );
  expect(calls.slice(0, 3)).toContain('e.good');
  expect(calls).toHaveLength(7);
  expect(await all(client.partition('e.dead').scan())).toHaveLength(2);
  for (const [pattern, options] of [
    ['*.e', {}],
    [[], {}],
    ['e*', { concurrency: 0 }],
    ['e*', { handlerTimeoutMs: 0 }],
  ] as const)
    await expect(client.consume(pattern, 'c', () => {}, options)).rejects.toMatchObject({
      code: 'BAD_REQUEST',
    });
});

test('consume: each mark restarts the timeout of the handler', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const log = cluster.client.partition('log');
  await log.appendAll(numbers(30));
  let calls = 0;
  await log.consume(
    'c',
    async (records, { markHandled }) => {
      calls++;
      for (const record of records) markHandled(await delay(20, record));
    },
    { ...job().options, handlerTimeoutMs: 300, attemptsMax: 1 },
  );
  expect(calls).toBe(1);
});

test('client.consume: it is not caught up without a partition that it may read', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const seen: unknown[] = [];
  const run = async (name: string) => {
    const { token } = await cluster.client.createToken(name, { read: ['e.a', 'e.b'], append: ['e.*'] });
    await using client = createClient({ nodes: cluster.urls, token });
    await client.consume(
      'e.*',
      'job',
      (records) => seen.push(...records.map(({ value }) => value)),
      job().options,
    );
  };
  for (const name of ['e.a', 'e.hidden']) await cluster.client.partition(name).append(1);
  await run('old');
  await cluster.client.partition('e.a').append(2);
  await cluster.client.partition('e.b').append(3);
  await expect(run('new')).rejects.toMatchObject({
    code: 'FORBIDDEN',
    message: expect.stringContaining('e.a is left out'),
  });
  expect(seen).toEqual([1, 3]);
});

test('consume: by default, a short outage of the handler sets nothing aside', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const log = cluster.client.partition('log');
  await log.appendAll(numbers(3));
  let calls = 0;
  const handle = () => {
    if (++calls <= 6) throw new Error('the database is down');
  };
  await log.consume('c', handle, { ...job().options, deadLetter: 'dead' });
  expect(await all(cluster.client.partition('dead').scan())).toEqual([]);
});

test('client.consume: from the end, a process that joins the first run delivers no old records', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await Promise.all(numbers(40).map((i) => cluster.client.partition(`e.${i}`).append('old')));
  await using other = createClient({ nodes: cluster.urls });
  const seen: unknown[] = [];
  const run = (client: typeof other, more: object) =>
    client.consume('e.*', 'c', (records) => seen.push(...records), {
      ...job().options,
      from: 'end',
      ...more,
    });
  let second: Promise<void> | undefined;
  const onActive = () => {
    second ??= run(other, {});
  };
  await run(cluster.client, { concurrency: 1, onActive });
  await second;
  expect(seen).toHaveLength(0);
});
