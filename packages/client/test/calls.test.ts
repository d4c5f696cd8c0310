// Calls that are aborted, have mistyped options, or carry values that cannot be decoded.

import { createNode, type MendlogNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  bytesCodec,
  type Client,
  createClient,
  jsonCodec,
  type MendlogError,
  textCodec,
} from '../src/index.ts';
import { outcomesOf } from '../src/internal.ts';

const folder = temporaryFolder();
let node: MendlogNode;
let client: Client;

beforeAll(async () => {
  node = await createNode({ id: 'node1', dataDir: folder.path, listen: '127.0.0.1:0' });
  client = createClient({ nodes: [`${node.url}/`], timeoutMs: Number.POSITIVE_INFINITY });
});

afterAll(async () => {
  await client.close();
  await node.close();
  folder[Symbol.dispose]();
});

const REASON = new Error('the browser has left');

describe('signals', () => {
  test('signals: an aborted call rejects with the abort reason, and unsent writes are not stored', async () => {
    const lines = client.partition('lines', { codec: textCodec });
    await lines.put('key', 'there');
    const gone = AbortSignal.abort(REASON);
    const calls = [
      lines.append('x', { signal: gone }),
      lines.append('x', { signal: gone }),
      lines.put('key', 'x', { signal: gone }),
      lines.delete('key', { signal: gone }),
      lines.get('key', { signal: gone }),
      lines.read(1, { signal: gone }),
      lines.scan({ signal: gone }).next(),
      lines.tail({ signal: gone }).next(),
    ];
    for (const call of calls) await expect(call).rejects.toBe(REASON);
    expect((await lines.get('key', { signal: new AbortController().signal }))?.value).toBe('there');
    const [outcome] = await outcomesOf(lines.appendAll(['x'], { signal: gone }));
    expect(outcome).toMatchObject({ ok: false, error: { code: 'CONNECTION_LOST', cause: REASON } });
  });

  test('signals: a queued write is not sent once its signal has aborted', async () => {
    const lines = client.partition('given-up', { codec: textCodec });
    const leaving = new AbortController();
    const written = lines.append('x', { signal: leaving.signal });
    leaving.abort(REASON);
    await expect(written).rejects.toBe(REASON);
    const { id } = await lines.append('y');
    expect(id).toBe(1);
  });
});

describe('tail', () => {
  test('tail: ends immediately when the consumer stops between two records', async () => {
    const lines = client.partition('quiet', { codec: textCodec });
    await lines.append('first');
    const tail = lines.tail({ from: 'start' });
    expect((await tail.next()).value?.value).toBe('first');
    const next = tail.next();
    // The second record never comes.
    await tail.return();
    expect(await next).toEqual({ done: true, value: undefined });
    expect(await tail.next()).toEqual({ done: true, value: undefined });
  });
});

describe('values that cannot be read', () => {
  test('schema: a value that fails the JSON round trip is rejected, and nothing is written', async () => {
    const schema = {
      parse(value: unknown): { at: Date } {
        if (typeof value === 'object' && value !== null && 'at' in value && value.at instanceof Date)
          return { at: value.at };
        throw new TypeError('at is no date');
      },
    };
    const orders = client.partition('orders', { schema });
    await expect(orders.append({ at: new Date() })).rejects.toMatchObject({
      code: 'BAD_REQUEST',
      message: expect.stringContaining('JSON round trip'),
    });
    expect((await orders.scan().next()).done).toBe(true);
  });

  test('scan, tail: records after an undecodable one can still be read', async () => {
    const raw = client.partition('mixed', { codec: bytesCodec });
    for (const text of ['1', '{', '3']) await raw.append(Buffer.from(text));
    const numbers = client.partition('mixed');
    const unreadable: MendlogError[] = [];
    const onUnreadable = (error: MendlogError) => unreadable.push(error);
    const read: unknown[] = [];
    for await (const { value } of numbers.scan({ onUnreadable })) read.push(value);
    for await (const { value } of numbers.tail({ from: 'start', onUnreadable })) {
      read.push(value);
      if (value === 3) break;
    }
    expect(read).toEqual([1, 3, 1, 3]);
    expect(unreadable.map(({ details }) => details.version)).toEqual([
      expect.stringMatching(/^2-/),
      expect.stringMatching(/^2-/),
    ]);

    // Without the option, the error says where to resume.
    const scan = numbers.scan();
    await scan.next();
    const thrown = await scan.next().catch((error: MendlogError) => error);
    expect(thrown).toMatchObject({ code: 'MALFORMED', details: { next: expect.any(String) } });
    const behind = numbers.scan({ from: String((thrown as MendlogError).details.next) });
    expect((await behind.next()).value).toMatchObject({ value: 3 });
  });
});

test.each([
  ['fromTimeMs', '2026-11-24', 'whole milliseconds since 1970, such as Date.now()'],
  ['toTimeMs', 1.5, 'whole milliseconds since 1970, such as Date.now()'],
  ['limit', -1, 'a whole number of at least 0'],
  ['reverse', 'false', 'true or false'],
])(
  'options: an invalid value is reported under the name that the caller used (%s)',
  async (name, value, wanted) => {
    await expect(
      client
        .partition('lines')
        .scan({ [name]: value })
        .next(),
    ).rejects.toMatchObject({
      ...{ code: 'BAD_REQUEST', message: `${name} is ${value}: expected ${wanted}` },
    });
  },
);

test('options: a controller passed instead of its signal is rejected', async () => {
  const lines = client.partition('lines', { codec: textCodec });
  const mistaken = { signal: new AbortController() };
  const refusal = { code: 'BAD_REQUEST', message: expect.stringContaining('pass controller.signal') };
  await expect(Reflect.apply(lines.append, lines, ['x', mistaken])).rejects.toMatchObject(refusal);
  await expect(Reflect.apply(lines.get, lines, ['key', mistaken])).rejects.toMatchObject(refusal);
  expect(() => Reflect.apply(lines.tail, lines, [mistaken])).toThrow('pass controller.signal');
});

test('options: the refusal of an unknown option suggests only a similar name', async () => {
  const lines = client.partition('lines', { codec: textCodec });
  const mistyped = { consistancy: 'ALL', order: 'causal' } as const;
  await expect(lines.append('x', mistyped)).rejects.toThrow(
    'append has no option consistancy: did you mean consistency?',
  );
  const unknown = { ttlMs: 1000, order: 'causal' } as const;
  await expect(lines.put('key', 'z', unknown)).rejects.toThrow(
    'put has no option ttlMs: expected one of consistency, signal, order, ifAbsent, ifVersion.',
  );
});

test.each([
  [{ schema: { '~standard': { validate: (value: unknown) => ({ value }) } } }, /^schema has no parse/],
  [{ schema: (value: unknown) => value }, /^schema has no parse/],
  [{ schema: null }, /^schema has no parse/],
  [{ codec: textCodec, schema: null }, /^schema has no parse/],
  [{ codec: 'text' }, /^codec has no encode/],
  [{ codec: jsonCodec }, /^codec has no encode/],
])(
  'options: an unusable schema or codec is refused, and no value is blamed (%#)',
  async (options, message) => {
    expect(() => Reflect.apply(client.partition, client, ['lines', options])).toThrow(message);
    await expect(Reflect.apply(client.consume, client, ['l*', 'c', () => {}, options])).rejects.toThrow(
      message,
    );
  },
);

test('options: a wrong start of a consumer lists the allowed values', async () => {
  const lines = client.partition('lines');
  await expect(Reflect.apply(lines.consume, lines, ['c', () => {}, { from: 'latest' }])).rejects.toThrow(
    "from is latest: expected 'start', 'end', 'now' or a valid Date",
  );
});
