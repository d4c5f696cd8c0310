// Both clients refuse what they would not carry out as written: unknown options, and values that would change.
import { createServer, request } from 'node:http';
import { createClient as createBrowserClient } from '@mendlog/browser';
import { type Client, textCodec } from '@mendlog/client';
import { methodsOf } from '@mendlog/test-support/client-api';
import { all } from '@mendlog/test-support/collect';
import { listenLocally } from '@mendlog/test-support/listen';
import { startCluster } from '@mendlog/testing';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { z } from 'zod';

let cluster: Awaited<ReturnType<typeof startCluster>>;
let client: Client;
let browser: ReturnType<typeof createBrowserClient>;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 });
  client = cluster.client;
  browser = createBrowserClient({ url: cluster.urls[0] });
});

afterAll(async () => {
  browser.close();
  await cluster[Symbol.asyncDispose]();
});

const handle = () => {};
/** The arguments before the options, for the methods that have any. */
const ARGUMENTS: Record<string, unknown[]> = {
  partition: ['p'],
  consume: ['p', 'c', handle],
  consumeEach: ['p', 'c', handle],
  tail: ['p*'],
  query: ['p', '*'],
  search: ['p', '*'],
  erase: ['p', 'a'],
  createPartition: ['p'],
  ensurePartition: ['p'],
  createToken: ['t'],
  revokeToken: ['t'],
  'retention.preview': ['p'],
  'retention.set': ['p'],
  'retention.remove': ['p'],
  'consumers.reset': ['p', 'c'],
  'consumers.restrict': ['p', 'c'],
  'consumers.remove': ['p', 'c'],
  'cluster.acknowledgeLoss': ['l'],
  'cluster.pauseJob': ['j'],
  'cluster.resumeJob': ['j'],
  'cluster.cancelJob': ['j'],
  'cluster.setHealingLimit': [1],
  'log.append': [1],
  'log.appendAll': [[1]],
  'log.put': ['k', 1],
  'log.putMany': [[['k', 1]]],
  'log.delete': ['k'],
  'log.writeAll': [[{ append: 1 }]],
  'log.modify': ['k', () => 1],
  'log.get': ['k'],
  'log.read': [1],
  'log.consume': ['c', handle],
  'log.consumeEach': ['c', handle],
  'log.trim': [1],
  'log.erase': [['1-0000000000000']],
};

async function callWithUnknownOption(owner: object, name: string) {
  const method = Reflect.get(owner, name.split('.').at(-1) ?? '');
  const result = method.call(owner, ...(ARGUMENTS[name] ?? []), { rehearse: true });
  await (result?.[Symbol.asyncIterator] ? result.next() : result);
}

test('options: every method refuses an unknown one, and changes nothing', async () => {
  const log = client.partition('kept@serial');
  await log.put('k', 0);
  const page = browser.partition(log.name);
  const methods: [string, object][] = [
    ...[...methodsOf(client, log)].filter(([name]) => name !== 'close' && name !== 'flush'),
    ...['partition', 'query', 'search', 'tail'].map((name): [string, object] => [name, browser]),
    ...Object.getOwnPropertyNames(Object.getPrototypeOf(page))
      .filter((name) => name !== 'constructor' && name !== 'head')
      .map((name): [string, object] => [`log.${name}`, page]),
  ];
  for (const [name, owner] of methods)
    await expect(callWithUnknownOption(owner, name), name).rejects.toMatchObject({
      code: 'BAD_REQUEST',
      message: expect.stringContaining('has no option rehearse'),
    });
  expect(await all(log.scan())).toMatchObject([{ key: 'k', value: 0 }]);
});

class Point {
  x = 1;
}

class Secret {
  readonly #value = 1;
  get value() {
    return this.#value;
  }
}

describe.each([
  ['Node.js', (name: string) => client.partition(name)],
  ['browser', (name: string) => browser.partition(name)],
])('values (%s)', (kind, partitionOf) => {
  const name = `${kind}-values@serial`;

  test('an acknowledged value reads back the same, and any other is refused', async () => {
    const leaves = [
      fc.jsonValue({ maxDepth: 1 }).map((value) => JSON.parse(JSON.stringify(value))),
      fc.constantFrom<unknown>(Number.NaN, 1 / 0, [undefined], new Map([[1, 2]]), new Set(), /a/, handle, 1n),
      fc.constantFrom<unknown>(
        new Error('e'),
        Uint8Array.of(1),
        Symbol(),
        new Secret(),
        { toJSON: () => ({ amount: Number.NaN }) },
        new Date(Number.NaN),
      ),
    ];
    const values = fc.anything({ values: leaves, maxDepth: 2, maxKeys: 2 });
    const outcomes = new Set<string>();
    for (const value of await fc.sample(values, { seed: 1, numRuns: 150 })) {
      const outcome = await partitionOf(name)
        .put('k', value)
        .then(
          () => 'stored',
          ({ code }) => code,
        );
      if (outcome === 'stored') expect((await partitionOf(name).get('k'))?.value).toStrictEqual(value);
      outcomes.add(outcome);
    }
    expect([...outcomes].sort()).toEqual(['BAD_REQUEST', 'stored']);
  });

  test('toJSON, undefined properties and instances behave as in JSON, and an error names the part', async () => {
    const value = {
      at: new Date(0),
      no: undefined,
      point: new Point(),
      patch: new (class {})(),
      bare: Object.create(null),
    };
    await partitionOf(name).put('k', value);
    expect((await partitionOf(name).get('k'))?.value).toStrictEqual(JSON.parse(JSON.stringify(value)));
    await expect(partitionOf(name).append({ carts: [{ items: new Map() }] })).rejects.toThrow(
      'the contents of Map at .carts[0].items',
    );
  });

  test.each([
    ['{"id":7301948572019384757}', false],
    ['[9223372036854775808]', false],
    ['[9007199254740993.0]', false],
    ['[99999999999999.99]', false],
    ['[1e400]', false],
    ['[1e-400]', false],
    ['[0.12345678901234567890123]', false],
    ['amber', false],
    ['["7301948572019384757\\"9007199254740993",9007199254740992,0.10000000000000001,1.50,1E3,-0,0.0]', true],
  ])('modify() of %s changes no other part', async (text, isKept) => {
    const texts = client.partition(name, { codec: textCodec });
    await texts.put('m', text);
    const modifying = partitionOf(name).modify('m', (value) => value);
    if (isKept) return expect((await modifying).value).toEqual(JSON.parse(text));
    await expect(modifying).rejects.toMatchObject({ code: 'MALFORMED' });
    expect((await texts.get('m'))?.value).toBe(text);
  });
});

test('values: modify() does not delete the fields that its schema does not know', async () => {
  const stored = { visits: 1, homes: [{ city: 'Oslo', zip: '0150' }] };
  await client.partition('users@serial').put('ann', stored);
  const visit = (home: z.ZodType) =>
    client
      .partition('users@serial', { schema: z.object({ visits: z.number(), homes: z.array(home) }) })
      .modify('ann', (user) => ({ homes: [], ...user, visits: (user?.visits ?? 0) + 1 }));
  await expect(visit(z.object({ city: z.string() }))).rejects.toMatchObject({
    code: 'MALFORMED',
    message: expect.stringContaining('homes.0.zip'),
  });
  await visit(z.looseObject({ city: z.string() }));
  expect((await client.partition('users@serial').get('ann'))?.value).toEqual({ ...stored, visits: 2 });
});

test('browser: a tail delivers deletes', async () => {
  const keys = browser.partition('copied');
  await keys.put('a', 1);
  const tail = keys.tail({ from: 'start' });
  expect((await tail.next()).value).toMatchObject({ key: 'a', value: 1 });
  const { version, id } = await keys.delete('a');
  await keys.put('b', 2);
  expect((await tail.next()).value).toEqual({
    version,
    id,
    uid: version,
    partition: 'copied',
    cursor: expect.any(String),
    timeMs: expect.any(Number),
    key: 'a',
    deleted: true,
  });
  await tail.return();
});

test('values: text with half of a character is refused', async () => {
  const texts = client.partition('texts', { codec: textCodec });
  await expect(texts.append('🎉'.slice(0, 1))).rejects.toThrow('lone surrogate');
  await texts.append('🎉');
});

test('rows: a field named __proto__ is kept, also inside a value', async () => {
  await client.partition('forms', { codec: textCodec }).append('{"__proto__":"red","a":[{"__proto__":1}]}');
  for (const caller of [client, browser]) {
    const { rows } = await caller.query('forms', '* | fields __proto__, a');
    expect(JSON.stringify(rows)).toBe('[{"__proto__":"red","a":[{"__proto__":1}]}]');
    expect(Object.getPrototypeOf(rows[0])).toBe(Object.prototype);
  }
});

test.each(['late', 'late@serial'].flatMap((name) => ['put', 'delete'].map((later) => ({ name, later }))))(
  'browser: a put that was given up does not replace a later $later ($name)',
  async ({ name, later }) => {
    const [held, released, answered] = [
      Promise.withResolvers<void>(),
      Promise.withResolvers<void>(),
      Promise.withResolvers<void>(),
    ];
    // A proxy without WebSockets, which holds one request.
    const proxy = createServer(async (incoming, response) => {
      const body = Buffer.concat(await incoming.toArray());
      const isHeld = body.includes('pending');
      if (isHeld) held.resolve();
      if (isHeld) await released.promise;
      const { method, headers } = incoming;
      request(`${cluster.urls[0]}${incoming.url}`, { method, headers }, (reply) => {
        if (isHeld) answered.resolve();
        reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
      }).end(body);
    }).on('upgrade', (_, socket) => socket.destroy());
    vi.stubGlobal('WebSocket', WebSocket);
    const page = createBrowserClient({ url: await listenLocally(proxy) });
    onTestFinished(() => {
      vi.unstubAllGlobals();
      page.close();
      proxy.close().closeAllConnections();
    });
    const orders = page.partition(name);
    const giveUp = new AbortController();
    const first = orders.put(later, 'pending', { signal: giveUp.signal });
    const second = later === 'put' ? orders.put(later, 'paid') : orders.delete(later);
    await held.promise;
    giveUp.abort();
    await expect(first).rejects.toBe(giveUp.signal.reason);
    await second;
    released.resolve();
    await answered.promise;
    expect((await orders.get(later))?.value).toBe(later === 'put' ? 'paid' : undefined);

    // A new client has not seen how far the IDs have advanced.
    await browser.partition(name).put(later, 'shipped');
    expect((await orders.get(later))?.value).toBe('shipped');
  },
);
