// A partition that has both a codec and a schema.
import { randomBytes } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { type Codec, jsonCodec, type Partition, textCodec } from '@mendlog/client';
import { allValues } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { afterAll, expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';

const cluster = await startCluster({ nodes: 1 });
const { client } = cluster;
afterAll(() => cluster[Symbol.asyncDispose]());

const digits = z.string().regex(/^\d+$/);
const binary: Codec<unknown> = { encode: serialize, decode: deserialize };

test('schema beside a codec: it refuses writes and reads, also those of a consumer', async () => {
  const codes = client.partition('codes', { codec: textCodec, schema: digits });
  expectTypeOf(codes).toEqualTypeOf<Partition<string, string>>();
  await expect(codes.append('tea')).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await expect(codes.put('k', 'tea')).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await codes.append('12');
  const text = client.partition('codes', { codec: textCodec });
  await text.append('milk');
  expect(await allValues(text.scan())).toEqual(['12', 'milk']);
  await expect(allValues(codes.scan())).rejects.toMatchObject({ code: 'MALFORMED' });
  const consuming = client.consume('code*', 'c', () => {}, { codec: textCodec, schema: digits });
  await expect(consuming).rejects.toMatchObject({ code: 'MALFORMED' });
});

test.each<[string, Codec<unknown>]>([
  ['JSON', jsonCodec()],
  ['binary', binary],
  [
    'salted',
    {
      encode: (value) => Buffer.concat([randomBytes(4), serialize(value)]),
      decode: (bytes) => deserialize(bytes.subarray(4)),
    },
  ],
])('schema beside a codec: it adds defaults, and converts no value twice (%s)', async (name, codec) => {
  const schema = z.object({ at: z.coerce.date(), count: z.number().default(1) });
  const events = client.partition(name, { codec, schema });
  await events.append({ at: 5 });
  const cents = client.partition(name, { codec, schema: z.number().transform((n) => n * 100) });
  await expect(cents.append(2)).rejects.toThrow('changes the value again');
  expect(await allValues(events.scan())).toEqual([{ at: new Date(5), count: 1 }]);
});

test.each([jsonCodec(), binary])(
  'schema beside a codec: modify() drops no stored field (%#)',
  async (codec) => {
    await client.partition('state@serial', { codec }).put('k', { count: 1, note: 'kept' });
    const state = client.partition('state@serial', { codec, schema: z.object({ count: z.number() }) });
    await expect(state.modify('k', () => ({ count: 2 }))).rejects.toThrow('drops the stored field note');
  },
);
