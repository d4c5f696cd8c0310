// The typed client's value types, argument errors and query warnings. `npm run check` verifies the type assertions.
import { AppendAllError, type Client, logsql, type Partition, textCodec } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterAll, beforeAll, expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';

const schema = z.object({ item: z.string().min(1), currency: z.string().default('EUR') });
type Order = z.output<typeof schema>;
let cluster: BareCluster;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start(1);
  client = cluster.client('n1');
});
afterAll(() => cluster[Symbol.asyncDispose]());

test('typed client: a write may omit the defaults that a read has', async () => {
  const orders = client.partition('defaults', { schema });
  await orders.put('k', { item: 'tea' });
  const value = (await orders.get('k'))?.value;
  expect(value).toEqual({ item: 'tea', currency: 'EUR' });
  expectTypeOf(value).toEqualTypeOf<Order | undefined>();
  expectTypeOf<{ currency: string }>().not.toExtend<Parameters<typeof orders.append>[0]>();
  expectTypeOf(orders).toExtend<Partition<Order>>();
  expectTypeOf(orders).toExtend<Partition<unknown>>();
  const valuesOf = <T>(partition: Partition<T>) => partition.get('k').then((record) => record?.value);
  expectTypeOf(await valuesOf(orders)).toEqualTypeOf<Order | undefined>();
  expectTypeOf(client.partition('p')).toEqualTypeOf<Partition<unknown>>();
  expectTypeOf(client.partition<Order>('p')).toEqualTypeOf<Partition<Order>>();
  expectTypeOf(client.partition<Order>('p', { schema })).toEqualTypeOf<Partition<Order>>();
  expectTypeOf(client.partition('p', { schema: { parse: Number } })).toEqualTypeOf<Partition<number>>();
});

test.each(['{"item":"a"}', '"text"', '5', 'null'])(
  'typed client: appendAll refuses the single value %s',
  async (body) => {
    await expect(client.partition('single').appendAll(JSON.parse(body))).rejects.toThrow('takes an array');
  },
);

test('typed client: appendAll rejects with the outcome of each value, and names the invalid field', async () => {
  const orders = client.partition('orders', { schema });
  const error = await orders
    .appendAll([{ item: 'a' }, { item: '' }, { item: 'c' }])
    .catch((thrown) => thrown);
  expect(error).toBeInstanceOf(AppendAllError);
  expect(error).toMatchObject({ code: 'BAD_REQUEST', results: [{ id: 1 }, { ok: false }, { id: 2 }] });
  expect(error.message).toMatch(
    /^2 of 3 .* index 1 failed: append on partition orders: the value does not match the schema: item: /,
  );
});

test('typed client: a consumer names the record that fails the schema, its field and the remedies', async () => {
  const { version } = await client.partition('mixed').append({ item: 7 });
  await expect(client.partition('mixed', { schema }).consume('c', () => {})).rejects.toThrow(
    new RegExp(`${version} of mixed \\(item: .*consumer skip it with onUnreadable.*deadLetter`),
  );
});

test('typed client: a logsql query finds only the records with its value', async () => {
  const actors = ['x', 'x OR *', '*', 'a/b "c" \\n', '', -5, 5, true];
  await client.partition('audit').appendAll(actors.map((actor) => ({ actor })));
  for (const [i, actor] of actors.entries()) {
    const { rows } = await client.query('audit', logsql`actor:=${actor} | limit ${10}`);
    expect(rows).toMatchObject([{ _version: expect.stringMatching(`^${i + 1}-`) }]);
  }
});

test('typed client: a filter means the same in search as in query', async () => {
  const lines = ['{"level":"error"}', '{"level":"info"}', 'WARN took=2s status=500', 'took=90ms status=200'];
  await client.partition('logs', { codec: textCodec }).appendAll(lines);
  const warnings: string[] = [];
  const found = async (filter: string) => {
    const options = { codec: textCodec, onWarning: (text: string) => warnings.push(text) };
    const hits: string[] = [];
    for await (const { value } of client.search('logs', filter, options)) hits.push(value);
    return hits;
  };
  for (const filter of [
    'level:>=warn',
    '_level:warn',
    'took:>500ms',
    'status:5xx',
    '_time:1h _partition:logs',
  ]) {
    const { rows } = await client.query('logs', filter);
    expect(await found(filter), filter).toEqual(rows.map(({ _raw }) => _raw));
    expect(rows.length, filter).toBeGreaterThan(0);
  }
  await found('level=error');
  expect(warnings).toContainEqual(expect.stringContaining('write _level:error'));
  await expect(found('* | limit 1')).rejects.toThrow('without pipes');
});
