// Following a partition through the client: order, resuming, ends from either side, and a slow consumer.
import { rm } from 'node:fs/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import {
  bytesCodec,
  type Client,
  createClient,
  type Partition,
  type TailCursor,
  type TailedRecord,
  type TailGap,
  type TailOptions,
  textCodec,
} from '@mendlog/client';
import { LIMITS, packItems, preferenceList } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { frame } from '@mendlog/test-support/records';
import { cursorOf, servingStoreOf } from '@mendlog/test-support/tails';
import { Connection } from '@mendlog/transport/connection';
import { itemsOf } from '@mendlog/transport/items';
import { AT_START, comparePlaces, type FollowPage } from '@mendlog/transport/tail';
import { describe, expect, test, vi } from 'vitest';

const numbers = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => `line ${from + i}`);

const clientOf = (cluster: BareCluster): Client =>
  createClient({ nodes: cluster.ids.map((id) => cluster.urlOf(id)) });

const linesOf = (client: Client): Partition<string> => client.partition('lines', { codec: textCodec });

/** Until each is acknowledged: a node that is about to close refuses. */
async function append(lines: Partition<string>, values: readonly string[]): Promise<void> {
  for (const value of values)
    await soon(
      `the acknowledgement of ${value}`,
      () => lines.append(value),
      () => true,
    );
}

/** Until `isLast`; always waiting for the next record, as a loop does. */
async function consume<T>(
  tail: AsyncGenerator<TailedRecord<T>, void, undefined>,
  isLast: (record: TailedRecord<T>) => boolean,
): Promise<void> {
  for await (const record of tail) if (isLast(record)) return;
}

/** The first so many records. */
async function take<T>(
  partition: Partition<T>,
  count: number,
  options: TailOptions,
): Promise<TailedRecord<T>[]> {
  const taken: TailedRecord<T>[] = [];
  for await (const record of partition.tail(options)) {
    taken.push(record);
    if (taken.length === count) break;
  }
  return taken;
}

const valuesOf = <T>(records: readonly TailedRecord<T>[]) => records.map(({ value }) => value);

/** Starts a tail of what comes from now on, with a first record that it has surely given out. */
async function started(lines: Partition<string>, options: TailOptions = {}) {
  const onBegin = vi.fn();
  const tail = lines.tail({ from: 'now', onBegin, ...options });
  const first = tail.next();
  if ((options.from ?? 'now') === 'now') await vi.waitUntil(() => onBegin.mock.calls.length, 20_000);
  let hasBegun = false;
  void first.then(() => {
    hasBegun = true;
  });
  for (let i = 1; !hasBegun; i++) await lines.append(`beginning ${i}`);
  return { tail, first: (await first).value ?? undefined };
}

describe('tail: one node', () => {
  test('tail: delivers existing records, new records and deletions in order', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 50));
    const taken: TailedRecord<string>[] = [];
    for await (const record of lines.tail({ from: 'start' })) {
      taken.push(record);
      if (taken.length === 50) void append(lines, numbers(51, 100)).then(() => lines.put('k', 'v'));
      if (record.key === 'k' && record.deleted !== true) void lines.delete('k');
      if (record.deleted === true) break;
    }
    expect(valuesOf(taken)).toEqual([...numbers(1, 100), 'v', undefined]);
    expect(taken[100]).toMatchObject({ key: 'k', value: 'v', id: 101 });
    expect(taken[101]).toMatchObject({ key: 'k', deleted: true, id: 102, timeMs: expect.any(Number) });
  });

  test('tail: starting from "now" delivers only later records', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 20));
    const { tail, first } = await started(lines);
    expect(first?.value).toMatch(/^beginning /);
    await tail.return();
  });

  test('tail: a cursor resumes after its record following a node restart', async () => {
    await using cluster = await BareCluster.start(1);
    let cursor: TailCursor | undefined;
    {
      await using client = clientOf(cluster);
      await append(linesOf(client), numbers(1, 30));
      cursor = (await take(linesOf(client), 12, { from: 'start' })).at(-1)?.cursor;
    }
    await cluster.stop('n1');
    await cluster.start('n1');
    await using client = clientOf(cluster);
    expect(valuesOf(await take(linesOf(client), 18, { from: cursor }))).toEqual(numbers(13, 30));
  });

  test('tail: resumes automatically after a node restart', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 10));
    const taken: TailedRecord<string>[] = [];
    for await (const record of lines.tail({ from: 'start' })) {
      taken.push(record);
      if (taken.length === 5) {
        await cluster.stop('n1');
        await cluster.start('n1');
        await using writer = clientOf(cluster);
        await append(linesOf(writer), numbers(11, 15));
      }
      if (taken.length === 15) break;
    }
    expect(valuesOf(taken)).toEqual(numbers(1, 15));
  });

  test(`tail: the node releases the listener of every closed tail (tails=${LIMITS.arrivalListenersMax + 50})`, async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await lines.append('line 1');
    // One that were held on to would count among the listeners of the store, which are bounded.
    for (let i = 0; i < LIMITS.arrivalListenersMax + 50; i++)
      expect(await take(lines, 1, { from: 'start', patienceMs: 1 })).toHaveLength(1);
  });

  test('tail: throws the abort reason when aborted, even while waiting', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await lines.append('line 1');
    const controller = new AbortController();
    const tail = lines.tail({ from: 'start', signal: controller.signal });
    await tail.next();
    const waiting = tail.next();
    controller.abort(new Error('enough'));
    await expect(waiting).rejects.toThrow('enough');
  });

  test('tail: fails with CLOSED when the client is closed', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await lines.append('line 1');
    const tail = lines.tail({ from: 'start' });
    await tail.next();
    await Promise.all([expect(tail.next()).rejects.toMatchObject({ code: 'CLOSED' }), client.close()]);
  });

  test('tail: fails with UNAVAILABLE when no node is reachable within patienceMs', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await lines.append('line 1');
    const tail = lines.tail({ from: 'start', patienceMs: 200 });
    await tail.next();
    await cluster.stop('n1');
    await expect(tail.next()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('tail: a cursor into a wiped store resumes with the records written since', async () => {
    await using cluster = await BareCluster.start(1);
    let cursor: TailCursor | undefined;
    {
      await using client = clientOf(cluster);
      await append(linesOf(client), numbers(1, 3));
      cursor = (await take(linesOf(client), 2, { from: 'start' })).at(-1)?.cursor;
    }
    await cluster.stop('n1');
    await rm(cluster.dataDirOf('n1'), { recursive: true });
    await cluster.start('n1');
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(4, 6));
    expect(valuesOf(await take(lines, 3, { from: cursor }))).toEqual(numbers(4, 6));
  });

  test('tail: a cursor survives a restore that uses its counters again', async () => {
    await using cluster = await BareCluster.start(1, { writeTimeoutMs: 300 });
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 3));
    const restoredMs = Date.now();
    await cluster.backUp('n1', 'backup');
    let cursor: TailCursor | undefined;
    for await (const record of lines.tail({ from: 'start' })) {
      ({ cursor } = record);
      if (record.id > 10 && (cursorOf(record).timeMs ?? 0) > restoredMs) break;
      if (record.id >= 3) await append(lines, ['lost']);
    }
    await cluster.stop('n1');
    await cluster.restore('backup', 'n1');
    await cluster.start('n1');
    await using writer = clientOf(cluster);
    await append(linesOf(writer), numbers(4, 5));
    expect(valuesOf(await take(lines, 2, { from: cursor }))).toEqual(numbers(4, 5));
  });

  test('tail: a trim or purge past a cursor calls onGap, or else throws', async () => {
    await using cluster = await BareCluster.start(1, { writeTimeoutMs: 300 });
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 3));
    await lines.put('eve', 'admin');
    const from = (await take(lines, 1, { from: 'start' }))[0]?.cursor;
    await lines.trim(3);
    await expect(take(lines, 1, { from })).rejects.toMatchObject({
      code: 'RECORDS_MISSED',
      details: { from: 2, to: 3 },
    });
    const [put] = await take(lines, 1, { from, onGap() {} });
    await lines.delete('eve');
    await cluster.purge('lines');
    await lines.append('last');
    const gaps: TailGap[] = [];
    const [last] = await take(lines, 1, { from: put?.cursor, onGap: (gap) => gaps.push(gap) });
    expect(last?.value).toBe('last');
    expect(gaps).toEqual([{ partition: 'lines', cause: 'purge', from: 5, to: 5 }]);
    await expect(take(client.partition('other'), 1, { from })).rejects.toThrow('tailed from other');
  });

  test.each(['lines', 'lines@serial'])(
    'tail: starts after a version, and reports a trim above it (%s)',
    async (name) => {
      await using cluster = await BareCluster.start(1);
      const lines = cluster.client('n1').partition(name);
      const versions: string[] = [];
      for (const value of [1, 2, 3, 4]) versions.push((await lines.append(value)).version);
      expect(valuesOf(await take(lines, 2, { from: versions[1] }))).toEqual([3, 4]);
      await lines.trim(2);
      expect(valuesOf(await take(lines, 2, { from: versions[1] }))).toEqual([3, 4]);
      await expect(take(lines, 1, { from: versions[0] })).rejects.toMatchObject({
        code: 'RECORDS_MISSED',
        details: { from: 2, to: 2 },
      });
    },
  );

  test('tail: onTrimmed tells an expired partition from one that was never written', async () => {
    await using cluster = await BareCluster.start(1);
    const lines = linesOf(cluster.client('n1'));
    const beginning = async () => {
      const [calls, stop] = [[] as unknown[], new AbortController()];
      const options = { signal: stop.signal, onBegin: () => stop.abort() };
      await take(lines, 9, { ...options, from: 'start', onTrimmed: (given) => calls.push(given) }).catch(
        (thrown) => expect(thrown).toBe(stop.signal.reason),
      );
      return calls;
    };
    expect(await beginning()).toEqual([]);
    await append(lines, numbers(1, 3));
    expect(await beginning()).toEqual([]);
    for (const trimmedTo of [2, 3]) {
      await lines.trim(trimmedTo);
      expect(await beginning()).toEqual([{ head: 3, trimmedTo }]);
    }
  });

  test('tail: one beyond tailsMax is refused without waiting for its patience, until another ends', async () => {
    await using cluster = await BareCluster.start(1, { tailsMax: 1 });
    const lines = linesOf(cluster.client('n1'));
    await lines.append('line 1');
    const options = { from: 'start', patienceMs: 3_600_000 } as const;
    const served = lines.tail(options);
    await served.next();
    await expect(take(lines, 1, options)).rejects.toMatchObject({
      code: 'OVERLOADED',
      message: expect.stringContaining('tailsMax'),
      details: { limit: 'tails', max: 1 },
    });
    await served.return();
    await soon('a free slot', () => take(lines, 1, options));
  });

  test('tail: a timeout signal ends it, even after a garbage collection', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    setFlagsFromString('--expose-gc');
    const onBegin = () => runInNewContext('gc')();
    const next = (() =>
      linesOf(client)
        .tail({ signal: AbortSignal.timeout(500), onBegin })
        .next())();
    await expect(next).rejects.toMatchObject({ name: 'TimeoutError' });
  });

  test('tail: a slow consumer pauses the node (records=400, 40000 bytes each)', async () => {
    await using cluster = await BareCluster.start(1);
    await using client = clientOf(cluster);
    const values = client.partition('values', { codec: bytesCodec });
    await Promise.all(Array.from({ length: 400 }, () => values.append(new Uint8Array(40_000))));
    const connection = new Connection<NodeCalls>({ url: cluster.urlOf('n1') });
    try {
      await connection.waitUntilOpen(5000);
      let receivedBytes = 0;
      const pages = itemsOf<FollowPage>(({ onData, ...how }) =>
        connection.call.batches.follow.subscribe(
          { partition: 'values', cursor: AT_START },
          {
            ...how,
            onData(item) {
              receivedBytes += item.packed.length;
              onData(item);
            },
          },
        ),
      );
      let consumedBytes = 0;
      let records = 0;
      for await (const { packed, records: count } of pages) {
        // What the node would send if it did not wait for credits, it would have sent before these answers.
        for (let i = 0; i < 10; i++) await connection.call.cluster.layout.query();
        const page = 2 * 128 * 1024;
        expect(receivedBytes - consumedBytes).toBeLessThanOrEqual(LIMITS.subscriptionBytesMax + page);
        consumedBytes += packed.length;
        records += count;
        if (records === 400) break;
      }
      expect(records).toBe(400);
    } finally {
      connection.close();
    }
  });
});

describe('tail: three nodes', () => {
  const orderOf = (cluster: BareCluster) => {
    const [a, b, c] = preferenceList('lines', cluster.ids, 3).primaries;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three nodes');
    return [a, b, c] as const;
  };

  test('tail: delivers every acknowledged record when the serving node stops', async () => {
    await using cluster = await BareCluster.start();
    await using client = clientOf(cluster);
    await using writer = clientOf(cluster);
    const [serving] = orderOf(cluster);
    const { tail } = await started(linesOf(client));
    const wanted = numbers(1, 300);
    const missing = new Set(wanted);
    let stopped: Promise<void> | undefined;
    const written = append(linesOf(writer), wanted);
    for await (const { value } of tail) {
      if (value !== undefined) missing.delete(value);
      if (missing.size < 200) stopped ??= cluster.stop(serving);
      if (missing.size === 0) break;
    }
    await Promise.all([written, stopped]);
    expect(missing.size).toBe(0);
  });

  test.each(['now', 'start'] as const)(
    'tail: after a failover, delivers a low-version record that only the new node has (from=%s)',
    async (from) => {
      await using cluster = await BareCluster.start();
      await using client = clientOf(cluster);
      const lines = linesOf(client);
      const [serving, next] = orderOf(cluster);
      await append(lines, numbers(1, 5));
      const { tail } = await started(lines, { from });
      const after = await lines.append('seen');
      for await (const { version } of untilDone(tail)) if (version === after.version) break;
      await cluster.storeOnlyOn(next, [packItems('lines', [frame(1, 'late')])]);
      await cluster.stop(serving);
      for await (const { value } of untilDone(tail)) if (value === 'late') break;
      await tail.return();
    },
  );

  test('tail: fails over to a node that was down at the start, and repeats nothing from before it', async () => {
    await using cluster = await BareCluster.start();
    const [serving, next] = orderOf(cluster);
    await using writer = clientOf(cluster);
    await append(linesOf(writer), numbers(1, 5));
    // Two replicas have acknowledged them; the one that serves may be the third.
    await cluster.converged();
    await cluster.stop(next);
    await using client = clientOf(cluster);
    const { tail, first } = await started(linesOf(client));
    expect(cursorOf(first).places).toHaveLength(2);
    await append(linesOf(writer), numbers(6, 8));
    await cluster.start(next);
    await cluster.allSeen();
    await cluster.converged();
    await cluster.stop(serving);
    await append(linesOf(writer), numbers(9, 10));
    const seen: (string | undefined)[] = [];
    for await (const { value } of untilDone(tail)) {
      seen.push(value);
      if (value === 'line 10') break;
    }
    await tail.return();
    expect(numbers(6, 10).filter((line) => !seen.includes(line))).toEqual([]);
    expect(numbers(1, 5).filter((line) => seen.includes(line))).toEqual([]);
  });

  test('tail: records known to be on all nodes are not repeated after a failover', async () => {
    await using cluster = await BareCluster.start();
    await using client = clientOf(cluster);
    await using writer = clientOf(cluster);
    const [serving] = orderOf(cluster);
    const { tail, first } = await started(linesOf(client));
    const before = new Map(cursorOf(first).places.map((place) => [place.store, place]));
    const seen: TailedRecord<string>[] = [];
    const consumed = consume(tail, (record) => {
      seen.push(record);
      return record.value === 'last';
    });
    await soon(
      'the places at the other nodes to move up',
      async () => {
        await linesOf(writer).append('between');
        return cursorOf(seen.at(-1)).places.slice(1);
      },
      (others) =>
        others.length === 2 &&
        others.every(
          (place) => comparePlaces(place, before.get(place.store) ?? { arrival: 0, ordinal: 0 }) > 0,
        ),
    );
    await cluster.stop(serving);
    await append(linesOf(writer), ['last']);
    await consumed;
    expect(seen.map(({ version }) => version)).not.toContain(first?.version);
  });

  test('tail: the cursor positions for other nodes advance while keys are continuously overwritten', async () => {
    await using cluster = await BareCluster.start();
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    let isDone = false;
    const writers = Array.from({ length: 8 }, async (_, i) => {
      while (!isDone) await lines.put(`key ${i % 3}`, 'value');
    });
    const arrivals = new Map<number, Set<number>>();
    await consume(lines.tail({ from: 'start' }), (record) => {
      for (const { store, arrival } of cursorOf(record).places)
        arrivals.set(store, (arrivals.get(store) ?? new Set<number>()).add(arrival));
      return arrivals.size === 3 && arrivals.values().every(({ size }) => size > 4);
    });
    isDone = true;
    await Promise.all(writers);
    for (const own of arrivals.values()) expect([...own]).toEqual([...own].sort((a, b) => a - b));
  });

  test('tail: a cursor resumes on another node when its original node is down', async () => {
    await using cluster = await BareCluster.start();
    const [serving] = orderOf(cluster);
    let cursor: TailCursor | undefined;
    let store: number | undefined;
    {
      await using client = clientOf(cluster);
      const { tail, first } = await started(linesOf(client));
      cursor = first?.cursor;
      store = servingStoreOf(first);
      await tail.return();
    }
    await cluster.stop(serving);
    await using client = clientOf(cluster);
    const lines = linesOf(client);
    await append(lines, numbers(1, 5));
    const seen = new Set<string | undefined>();
    for await (const record of lines.tail({ from: cursor })) {
      seen.add(record.value);
      expect(servingStoreOf(record)).not.toBe(store);
      if (record.value === 'line 5') break;
    }
    expect(numbers(1, 5).filter((line) => !seen.has(line))).toEqual([]);
  });

  test('tail: a node that is not a replica passes the tail on (n=3, replicas=1)', async () => {
    await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
    await using client = clientOf(cluster);
    const [, other] = orderOf(cluster);
    await linesOf(client).append('line 1');
    const connection = new Connection<NodeCalls>({ url: cluster.urlOf(other) });
    try {
      await connection.waitUntilOpen(5000);
      const request = { partition: 'lines', cursor: AT_START };
      const pages = itemsOf<FollowPage>((how) => connection.call.batches.follow.subscribe(request, how));
      for await (const { records } of pages) if (records > 0) break;
    } finally {
      connection.close();
    }
    await using onlyOther = createClient({ nodes: [cluster.urlOf(other)] });
    expect(valuesOf(await take(linesOf(onlyOther), 1, { from: 'start' }))).toEqual(['line 1']);
  });
});

/** A loop over it may be left, and the tail goes on. */
async function* untilDone<T>(tail: AsyncGenerator<T, void, undefined>): AsyncGenerator<T, void, undefined> {
  for (;;) {
    const { done, value } = await tail.next();
    if (done === true || value === undefined) return;
    yield value;
  }
}
