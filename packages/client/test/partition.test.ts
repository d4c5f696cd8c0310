// The client's partition API (writes, reads, scans and tails), against a real node.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  decodeFrame,
  encodeDraft,
  packItems,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  writeDraftFloor,
} from '@mendlog/core';
import { createNode, type MendlogNode } from '@mendlog/node';
import { allValues } from '@mendlog/test-support/collect';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { bytesCodec, type Client, createClient, textCodec } from '../src/index.ts';
import { outcomesOf } from '../src/internal.ts';

describe('partition', () => {
  let dataDir: string;
  let node: MendlogNode;
  let client: Client;

  beforeAll(async () => {
    dataDir = await mkdtemp(join(tmpdir(), 'mendlog-client-'));
    node = await createNode({ id: 'node1', dataDir, listen: '127.0.0.1:0' });
    client = createClient({ nodes: [node.url] });
  });

  afterAll(async () => {
    await client.close();
    await node.close();
    await rm(dataDir, { recursive: true });
  });

  test('partition: an undecodable value fails with a MALFORMED error that identifies it, and other values stay readable', async () => {
    const raw = client.partition('mixed', { codec: bytesCodec });
    const { version } = await raw.append(Uint8Array.of(0x7b, 0xff));
    const json = client.partition('mixed');
    await json.append({ fine: true });
    await expect(json.read(version)).rejects.toMatchObject({ code: 'MALFORMED', details: { version } });
    expect((await json.read(2))?.value).toEqual({ fine: true });
    expect((await raw.read(version))?.value).toEqual(Buffer.of(0x7b, 0xff));
  });

  test('partition: a value that the codec rejects fails with BAD_REQUEST and the codec error, even in a batch', async () => {
    const refusal = new TypeError('not a number');
    const schema = {
      parse(value: unknown): number {
        if (typeof value !== 'number') throw refusal;
        return value;
      },
    };
    const numbers = client.partition<unknown>('numbers', { schema });
    const refused = { code: 'BAD_REQUEST', cause: refusal };
    await expect(numbers.append('one')).rejects.toMatchObject(refused);
    await expect(numbers.put('key', 'one')).rejects.toMatchObject(refused);
    const outcomes = await outcomesOf(numbers.appendAll([1, 'two', 3]));
    expect(outcomes.map(({ ok }) => ok)).toEqual([true, false, true]);
    expect(outcomes[1]).toMatchObject({ error: refused });
  });

  test.each([undefined, null, 5, {}])('partition: %s is not a key, and nothing is written', async (key) => {
    const keys = client.partition('no-keys', { codec: textCodec });
    for (const call of [keys.put, keys.get, keys.delete])
      await expect(Reflect.apply(call, keys, [key, 'value'])).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    for await (const record of keys.scan()) expect.unreachable(record.version);
  });

  test.each(['now ', '{"node":"node1"}', null, {}, 7])(
    'partition: %s is not a valid start position for a tail',
    async (from) => {
      const tail = Reflect.apply(client.partition('lines').tail, client.partition('lines'), [{ from }]);
      await expect(tail.next()).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    },
  );

  test.each([Number.NaN, -1, 1.5, 1000.5])('partition: %s is not a valid scan limit', async (limit) => {
    const scan = client.partition('lines').scan({ limit });
    await expect(scan.next()).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  });

  test.each([Number.NaN, -1, 0])(
    'client: a timeout of %s is rejected instead of making calls hang',
    (timeoutMs) => {
      expect(() => createClient({ nodes: [node.url], timeoutMs })).toThrow(
        expect.objectContaining({ code: 'BAD_CONFIG' }),
      );
    },
  );

  test('partition: a tailed record is a value or a deletion, distinguished by type', async () => {
    const settings = client.partition<string>('tailed', { codec: textCodec });
    await settings.put('a', 'one');
    await settings.delete('b');
    const found: string[] = [];
    for await (const record of settings.tail({ from: 'start', patienceMs: undefined })) {
      if (record.deleted) found.push(`${record.key} deleted`);
      else found.push(record.value.toUpperCase());
      if (found.length === 2) break;
    }
    expect(found).toEqual(['ONE', 'b deleted']);
  });

  test.each(['ordered', 'ordered@serial'])('partition: appends keep call order (%s)', async (name) => {
    const lines = client.partition(name, { codec: textCodec });
    const values = Array.from({ length: 20_000 }, (_, i) => `line ${i}`.padEnd(200));
    await lines.appendAll(values);
    expect(await allValues(lines.scan())).toEqual(values);
  });

  test('partition: the writes to a serial partition keep call order, whatever their kind', async () => {
    await using fresh = createClient({ nodes: [node.url] });
    const mixed = fresh.partition('kinds@serial');
    const { signal } = new AbortController();
    const kinds = [
      (i: number) => mixed.put(`key ${i}`, i, { ifAbsent: true }),
      (i: number) => mixed.delete(`key ${i - 1}`),
      (i: number) => mixed.append(i),
      (i: number) => mixed.put(`key ${i}`, i, { ifAbsent: true, signal }),
      (i: number) => mixed.append(i, { idempotencyKey: `${i}` }),
      (i: number) => mixed.put('plain', i, { consistency: 'ALL' }),
      (i: number) => mixed.append(i, { signal }),
      async (i: number) => (await mixed.writeAll([{ append: i }]))[0],
      async (i: number) => (await mixed.appendAll([i], { idempotencyKey: `${i}` }))[0],
    ];
    const results = await Promise.all(Array.from({ length: 180 }, (_, i) => kinds[i % kinds.length]?.(i)));
    expect(results.map((result) => result?.id)).toEqual(results.map((_, i) => i + 1));
  });

  test('partition: the idempotency key of appendAll means the same with and without ifHead', async () => {
    const events = client.partition('identity@serial');
    const first = await events.appendAll([1, 2, 3], { idempotencyKey: 'a', ifHead: 0 });
    expect(await events.appendAll([1, 2, 3], { idempotencyKey: 'a' })).toEqual(first);
    const second = await events.appendAll([4, 5], { idempotencyKey: 'b' });
    expect(await events.appendAll([4, 5], { idempotencyKey: 'b', ifHead: 3 })).toEqual(second);
    await expect(events.appendAll([4], { idempotencyKey: 'b' })).rejects.toMatchObject({
      code: 'IDEMPOTENCY_CONFLICT',
      results: [{ ok: false }],
    });
    const large = Array(3).fill('x'.repeat(500_000));
    expect(await events.appendAll(large, { idempotencyKey: 'c' })).toEqual(
      await events.appendAll(large, { idempotencyKey: 'c' }),
    );
    expect(await events.head()).toBe(8);
  });

  test('client: invalid addresses are BAD_CONFIG', () => {
    for (const nodes of [[], undefined, 'http://127.0.0.1:1', ['127.0.0.1:1'], [7]])
      expect(() => Reflect.apply(createClient, undefined, [{ nodes }])).toThrow(
        expect.objectContaining({ code: 'BAD_CONFIG' }),
      );
  });

  test('client: if no node is reachable, the error gives the reason for each, also as JSON', async () => {
    await using lost = createClient({ nodes: ['http://127.0.0.1:1', 'http://127.0.0.1:2'], timeoutMs: 200 });
    const error = await lost
      .partition('p')
      .append('value')
      .catch((thrown: unknown) => thrown);
    const message =
      'append on partition p: no node answered: http://127.0.0.1:1 cannot be reached (ECONNREFUSED), http://127.0.0.1:2 cannot be reached (ECONNREFUSED)';
    expect(error).toMatchObject({ code: 'UNREACHABLE', message });
    expect(JSON.parse(JSON.stringify(error))).toEqual({
      ...{ name: 'MendlogError', code: 'UNREACHABLE' },
      ...{ message, details: { call: 'append', partition: 'p' } },
    });
  });

  test('partition: scans honour bounds, limits and times, and a missing partition is empty', async () => {
    const lines = client.partition('lines', { codec: textCodec });
    const before = Date.now();
    await Promise.all(Array.from({ length: 2500 }, (_, i) => lines.append(`line ${i}`)));
    const ids = async (options: Parameters<typeof lines.scan>[0]) => {
      const found: number[] = [];
      for await (const { id } of lines.scan(options)) found.push(id);
      return found;
    };
    expect(await ids({})).toEqual(Array.from({ length: 2500 }, (_, i) => i + 1));
    expect(await ids({ from: 2000, to: 2003 })).toEqual([2000, 2001, 2002, 2003]);
    expect(await ids({ from: 1001, limit: 2 })).toEqual([1001, 1002]);
    expect(await ids({ reverse: true })).toEqual(Array.from({ length: 2500 }, (_, i) => 2500 - i));
    expect(await ids({ from: 2000, to: 2003, reverse: true })).toEqual([2003, 2002, 2001, 2000]);
    expect(await ids({ to: 1001, limit: 2, reverse: true })).toEqual([1001, 1000]);
    expect(await ids({ fromTimeMs: before, limit: 1, reverse: true })).toEqual([2500]);
    expect(await ids({ fromTimeMs: before })).toHaveLength(2500);
    expect(await ids({ toTimeMs: before - 1 })).toEqual([]);
    for await (const _ of client.partition('none').scan()) expect.unreachable();
    expect(await client.partition('none').read(1)).toBeUndefined();
  });

  test('partition: reads that exceed one response all succeed (20 values of 900 kB, one iteration)', async () => {
    const large = client.partition('large', { codec: bytesCodec });
    const keys = Array.from({ length: 20 }, (_, i) => `key-${i}`);
    const filled = (i: number) => new Uint8Array(900_000).fill(i);
    const put = await Promise.all(keys.map((key, i) => large.put(key, filled(i))));
    const byKey = await Promise.all(keys.map((key) => large.get(key)));
    const byId = await Promise.all(put.map(({ version }) => large.read(version)));
    for (const found of [byKey, byId])
      for (const [i, record] of found.entries())
        expect(Buffer.compare(record?.value ?? new Uint8Array(0), filled(i))).toBe(0);
  });

  test.each([
    [9000, 2000],
    [20, 1_000_000],
  ])(
    'partition: a scan by time returns more than one response (%i values of %i bytes)',
    async (count, size) => {
      const busy = client.partition(`busy-${size}`, { codec: textCodec });
      const written: number[] = [];
      const values = Array<string>(count / 20).fill('x'.repeat(size));
      for (let i = 0; i < 20; i++) written.push(...(await busy.appendAll(values)).map(({ id }) => id));
      const ids = (reverse: boolean) =>
        Array.fromAsync(busy.scan({ fromTimeMs: 1, reverse }), ({ id }) => id);
      expect(await ids(false)).toEqual(written);
      expect(await ids(true)).toEqual(written.toReversed());
    },
  );

  test.each(['flush', 'close'] as const)(
    'partition: %s() waits for every kind of pending write',
    async (call) => {
      await using client = createClient({ nodes: [node.url] });
      const lines = client.partition(`pending-${call}`, { codec: textCodec });
      for (const state of call === 'flush' ? ['connecting', 'connected'] : ['connecting']) {
        let stored = 0;
        const writes = [
          lines.append(state),
          lines.append(state, { idempotencyKey: state }),
          lines.put('key', state),
          lines.delete('key'),
        ];
        for (const write of writes) void write.then(() => stored++);
        await client[call]();
        expect(stored).toBe(writes.length);
      }
    },
  );

  test('partition: close() stores a write in flight, and rejects later ones', async () => {
    const leaving = createClient({ nodes: [node.url] });
    const lines = leaving.partition('left', { codec: textCodec });
    await lines.append('first');
    const last = lines.append('last');
    const closed = leaving.close();
    await expect(lines.append('late')).rejects.toMatchObject({ code: 'CLOSED' });
    await closed;
    await expect(last).resolves.toMatchObject({ id: 2 });
    await expect(lines.append('never')).rejects.toMatchObject({ code: 'CLOSED' });
  });

  test('partition: a key can be put, read, overwritten and deleted, and scans return the remaining records', async () => {
    const settings = client.partition('settings', { codec: textCodec });
    expect(await settings.get('colour')).toBeUndefined();
    const first = await settings.put('colour', 'green');
    expect(await settings.get('colour')).toMatchObject({
      version: first.version,
      key: 'colour',
      value: 'green',
    });
    const second = await settings.put('colour', 'blue');
    await settings.append('a line');
    const found: (string | undefined)[][] = [];
    for await (const { key, value, version } of settings.scan()) found.push([key, value, version]);
    expect(found).toEqual([
      ['colour', 'blue', second.version],
      [undefined, 'a line', expect.any(String)],
    ]);
    await settings.delete('colour');
    expect(await settings.get('colour')).toBeUndefined();
    const left = await allValues(settings.scan());
    expect(left).toEqual(['a line']);
  });

  test('partition: a scan with a limit skips deleted keys in a few pages, and does not exceed the limit', async () => {
    const settings = client.partition('passed', { codec: textCodec });
    await settings.appendAll(['1', '2', '3']);
    await Promise.all(Array.from({ length: 500 }, (_, i) => settings.delete(`key-${i}`)));
    await settings.appendAll(['4', '5']);
    const reads = async () => {
      const text = await (await fetch(`${node.url}/metrics`)).text();
      return Number(/mendlog_reads_total{outcome="answered",consistency="QUORUM",.*} (\d+)/.exec(text)?.[1]);
    };
    const before = await reads();
    const found = await allValues(settings.scan({ reverse: true, limit: 3 }));
    expect(found).toEqual(['5', '4', '3']);
    expect((await reads()) - before).toBeLessThan(10);
    found.length = 0;
    for await (const { value } of settings.scan({ limit: 4 })) found.push(value);
    expect(found).toEqual(['1', '2', '3', '4']);
  });

  test('partition: two thousand reads in one event-loop iteration each get their own result', async () => {
    const numbers = client.partition('numbers', { codec: textCodec });
    const keys = Array.from({ length: 1000 }, (_, i) => `k${i}`);
    const put = await Promise.all(keys.map((key) => numbers.put(key, `v${key}`)));
    const got = await Promise.all([
      ...keys.map((key) => numbers.get(key)),
      ...put.map(({ version }) => numbers.read(version)),
      numbers.read(999_999),
    ]);
    const values = keys.map((key) => `v${key}`);
    expect(got.map((record) => record?.value)).toEqual([...values, ...values, undefined]);
  });

  test.each([
    ['empty', ''],
    ['too long', 'x'.repeat(1025)],
    ['half a surrogate pair', '\ud800'],
  ])('partition: an invalid key is BAD_REQUEST (%s)', async (_, key) => {
    const settings = client.partition('settings', { codec: textCodec });
    for (const call of [settings.put(key, 'x'), settings.get(key), settings.delete(key)])
      await expect(call).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  });

  test('partition: each append gets an append key of its own', async () => {
    const lines = client.partition('bulk', { codec: textCodec });
    await Promise.all([
      ...['a', 'b'].map((line) => lines.append(line)),
      lines.append('c', { order: 'causal', consistency: { r: 1, w: 1 } }),
    ]);
    const { frames } = await node.service.scan(
      'bulk',
      { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 9 },
      'ONE',
    );
    const ids = frames.map((frame) => decodeFrame(frame).append?.id);
    expect(ids).not.toContain(undefined);
    expect(new Set(ids.map(String)).size).toBe(3);
  });

  test('partition: each of many writes has its own result, in order', async () => {
    const many = client.partition('many', { codec: textCodec });
    const appended = await outcomesOf(many.appendAll(['a', 'x'.repeat(2 ** 20 + 1), 'b']));
    expect(appended).toMatchObject([
      { ok: true, id: 1 },
      { ok: false, error: { code: 'TOO_LARGE' } },
      { ok: true, id: 2 },
    ]);
    const putting = many.putMany([
      ['k', 'first'],
      ['', 'no key'],
      ['k', 'second'],
    ]);
    await expect(putting).rejects.toMatchObject({
      results: [{ ok: true }, { ok: false, error: { code: 'BAD_REQUEST' } }, { ok: true }],
    });
    for (const entries of [{ k: 'third' }, ['kv'], [{ key: 'k', value: 'third' }], undefined])
      await expect(many.putMany(entries as never)).rejects.toThrow('putMany takes pairs');
    expect((await many.get('k'))?.value).toBe('second');
  });

  test('partition: a causal write gets a higher version than anything its client has read or written', async () => {
    const seen = client.partition('causal', { codec: textCodec });
    // As if another coordinator had given this version, and only a replica of it had been read.
    const far = packItems('causal', [encodeDraft({ key: 'k', value: Buffer.from('far') })]);
    writeDraftFloor(far.bytes, 0, 5000);
    await node.service.write([far], { level: 'ONE' });
    expect((await seen.get('k'))?.id).toBe(5001);
    const options = { order: 'causal', consistency: { r: 1, w: 1 } } as const;
    expect((await seen.append('x', options)).id).toBe(5002);
    const tooFar = packItems('causal', [encodeDraft({ value: Buffer.from('x') })]);
    writeDraftFloor(tooFar.bytes, 0, 2 ** 33);
    expect(await node.service.write([tooFar], {})).toMatchObject([
      { ok: false, error: { code: 'CLOCK_JUMP' } },
    ]);
  });

  test('partition: a call defaults to the consistency level of its partition', async () => {
    await node.service.createPartition('levels', { consistency: 'ALL' });
    expect(await client.partition('levels').append('x')).toMatchObject({ id: 1, acks: 1 });
    await expect(client.partition('levels').append('x', { consistency: 'TWO' })).rejects.toMatchObject({
      code: 'TOO_FEW_NODES',
    });
  });
});
