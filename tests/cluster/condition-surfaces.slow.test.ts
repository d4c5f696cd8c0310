// A condition is never ignored: every surface, with every condition on every state of a key, against an oracle.
import { createServer } from 'node:http';
import { createClient as createBrowserClient } from '@mendlog/browser';
import { type Client, type MendlogError, textCodec } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';

const PREFIX = 'tenant.';
const FOREIGN = '999999-0000000000000';
const VALUE = '"new"';

let cluster: BareCluster;
let owner: Client;
let gateway: Awaited<ReturnType<typeof gatewayOf>>;
const mounted = createServer();
const urls = { node: '', gateway: '', handler: '' };
const tokens = { reader: '', blind: '' };

beforeAll(async () => {
  cluster = await BareCluster.start(3, { ...CLOSED, retention: { intervalMs: 100 } });
  owner = ownerOf(cluster);
  gateway = await gatewayOf(cluster);
  mounted.on('request', cluster.node('n3').handler('/logs'));
  Object.assign(urls, {
    node: cluster.urlOf('n1'),
    gateway: gateway.url,
    handler: `${await listenLocally(mounted)}/logs`,
  });
  const writes = { prefix: PREFIX, append: ['*'], put: ['*'], delete: ['*'] };
  tokens.blind = (await owner.createToken('blind', writes)).token;
  tokens.reader = (await owner.createToken('reader', { ...writes, read: ['*'] })).token;
});

afterAll(async () => {
  mounted.closeAllConnections();
  mounted.close();
  await owner.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

interface Target {
  readonly url: string;
  readonly token: string;
  readonly partition: string;
}

/** What a condition can refer to. `current` is undefined for an absent key, and `last` may then be its tombstone's. */
interface State {
  readonly current: string | undefined;
  readonly last: string;
  readonly stale: string;
  readonly head: number;
}

interface Condition {
  readonly fields?: { readonly ifAbsent?: true; readonly ifVersion?: string; readonly ifHead?: number };
  readonly headers?: Record<string, string>;
  readonly holds: boolean;
}

interface Write extends Omit<Condition, 'holds'> {
  readonly kind: 'put' | 'delete' | 'append';
  readonly key: string;
}

/** `shown` is everything that the caller was sent. */
interface Outcome {
  readonly code: string;
  readonly shown: string;
}

function fieldConditions(kind: Write['kind'], { current, last, stale, head }: State): Condition[] {
  if (kind === 'append')
    return [head, head + 1, 0].map((ifHead) => ({ fields: { ifHead }, holds: ifHead === head }));
  return [
    { fields: { ifAbsent: true }, holds: current === undefined },
    { fields: { ifVersion: last }, holds: current !== undefined },
    { fields: { ifVersion: stale }, holds: false },
  ];
}

function headerConditions(kind: Write['kind'], { current, last, stale }: State): Condition[] {
  const exists = current !== undefined;
  const cases: [Record<string, string>, boolean][] = [
    [{ 'if-match': '*' }, exists],
    [{ 'if-match': `"${last}"` }, exists],
    [{ 'if-match': `"a,b", ,"${stale}","${last}"` }, exists],
    [{ 'if-match': `"${stale}"` }, false],
    [{ 'if-match': `W/"${last}"` }, false],
    [{ 'if-match': '"other"' }, false],
    [{ 'if-none-match': '*' }, !exists],
    [{ 'if-none-match': `"${stale}", "${last}"` }, !exists],
    [{ 'if-none-match': `W/"${last}"` }, !exists],
    [{ 'if-none-match': `"${stale}", "other"` }, true],
    [{ 'if-match': '*', 'if-none-match': `"${stale}"` }, exists],
    [{ 'if-match': `"${last}"`, 'if-none-match': '*' }, false],
  ];
  if (kind === 'append') return [];
  return [
    ...cases.map(([headers, holds]) => ({ headers, holds })),
    { headers: { 'if-match': '*' }, fields: { ifVersion: stale }, holds: false },
    { headers: { 'if-match': `"${stale}"` }, fields: { ifVersion: last }, holds: false },
  ];
}

async function http(
  { url, token }: Target,
  place: string,
  body?: object | string,
  headers = {},
): Promise<Outcome> {
  const [method = '', path] = place.split(' ');
  const response = await fetch(url + path, {
    method,
    headers: {
      authorization: `Bearer ${token}`,
      ...(typeof body === 'object' && { 'content-type': 'application/json' }),
      ...headers,
    },
    body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
  });
  const text = await response.text();
  const json = JSON.parse(text);
  const code = response.ok ? 'OK' : (json.code ?? json.error.data.mendlog.code);
  expect(response.status === 412).toBe(code === 'CONFLICT');
  return { code, shown: `${text} ${response.headers.get('etag')}` };
}

function queryOf(fields: object = {}): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${value}`)
    .join('&');
}

function rest(target: Target, { kind, key, fields, headers }: Write): Promise<Outcome> {
  const { partition } = target;
  const body = { message: VALUE, ...fields };
  if (kind === 'append') return http(target, 'POST /api/write', { partitionId: partition, ...body });
  return kind === 'put'
    ? http(target, `PUT /api/keys/${partition}/${key}`, body, headers)
    : http(
        target,
        `DELETE /api/keys/${encodeURIComponent(partition)}/${key}?${queryOf(fields)}`,
        undefined,
        headers,
      );
}

function browserPartition({ url, token, partition }: Target) {
  const client = createBrowserClient({ url, token });
  onTestFinished(() => client.close());
  return client.partition(partition);
}

const outcomeOf = (call: Promise<unknown>): Promise<Outcome> =>
  call.then(
    (result) => ({ code: 'OK', shown: JSON.stringify(result) }),
    ({ code, message, details }: MendlogError) => ({ code, shown: message + JSON.stringify(details) }),
  );

interface Surface {
  readonly conditions?: typeof fieldConditions;
  send(target: Target, write: Write): Promise<Outcome>;
}

const SURFACES = {
  'REST fields': { send: rest },
  'REST headers': { conditions: headerConditions, send: rest },
  'REST lines': {
    conditions: (kind, state) => (kind === 'append' ? fieldConditions(kind, state) : []),
    send: (target, { fields }) =>
      http(target, `POST /api/write/${target.partition}?${queryOf(fields)}`, VALUE),
  },
  'REST write-all': {
    send(target, { kind, key, fields }) {
      const write = { put: { put: key, message: VALUE }, delete: { delete: key }, append: { append: VALUE } }[
        kind
      ];
      return http(target, `POST /api/write-all/${target.partition}`, { writes: [{ ...write, ...fields }] });
    },
  },
  tRPC: {
    send(target, { kind, key, fields }) {
      const input = { put: { key, message: VALUE }, delete: { key }, append: { message: VALUE } }[kind];
      return http(target, `POST /trpc/records.${kind}`, {
        partitionId: target.partition,
        ...input,
        ...fields,
      });
    },
  },
  browser: {
    send(target, { kind, key, fields }) {
      const partition = browserPartition(target);
      if (kind === 'append') return outcomeOf(partition.append('new', fields));
      return outcomeOf(kind === 'put' ? partition.put(key, 'new', fields) : partition.delete(key, fields));
    },
  },
  'browser writeAll': {
    send(target, { kind, key, fields }) {
      const write = { put: { put: key, value: 'new' }, delete: { delete: key }, append: { append: 'new' } }[
        kind
      ];
      return outcomeOf(browserPartition(target).writeAll([{ ...write, ...fields }]));
    },
  },
  command: {
    async send({ url, token, partition }, { kind, key, fields = {} }) {
      const flags = Object.entries(fields).map(([name, value]) =>
        value === true ? '--if-absent' : `--if-${name.slice(2).toLowerCase()}=${value}`,
      );
      const operands = { put: [key, 'new'], delete: [key], append: ['new'] }[kind];
      const env = { MENDLOG_CLUSTER: url, MENDLOG_TOKEN: token };
      const { status, stdout, stderr } = await runMendlog([kind, partition, ...operands, ...flags], { env });
      return {
        code: { 0: 'OK', 1: 'BAD_REQUEST', 5: 'CONFLICT' }[status ?? 2] ?? stderr,
        shown: stdout + stderr,
      };
    },
  },
} satisfies Record<string, Surface>;

let names = 0;
const stored = (partition: string) => owner.partition(PREFIX + partition, { codec: textCodec });

/** Gives a new key a history, in a partition to which nothing else writes. */
async function prepare(partition: string, history: string): Promise<State & { key: string }> {
  const [key, records] = [`key-${++names}`, stored(partition)];
  const first = await records.put(history === 'unused' ? 'other' : key, 'first');
  if (history === 'unused')
    return { key, current: undefined, last: first.version, stale: FOREIGN, head: first.id };
  const { version, id } = await (history === 'live' ? records.put(key, 'old') : records.delete(key));
  return {
    key,
    current: history === 'live' ? version : undefined,
    last: version,
    stale: first.version,
    head: id,
  };
}

async function checkSurface(
  { conditions = fieldConditions, send }: Surface,
  target: Target,
  histories: string[],
): Promise<void> {
  const { partition } = target;
  for (const kind of ['put', 'delete', 'append'] as const)
    for (const history of kind === 'append' ? ['live'] : histories)
      for (let i = 0, count = 1; i < count; i++) {
        const { key, ...state } = await prepare(partition, history);
        const cases = conditions(kind, state);
        count = cases.length;
        if (count === 0) break;
        const { holds, ...condition } = cases[i] as Condition;
        const { code, shown } = await send(target, { kind, key, ...condition });
        const what = `${kind} of a ${history} key with ${JSON.stringify(condition)}: ${shown}`;
        const isSerial = partition.endsWith('@serial');
        expect(code, what).toBe(isSerial ? (holds ? 'OK' : 'CONFLICT') : 'BAD_REQUEST');
        const added = await all(stored(partition).scan({ from: String(state.head + 1) }));
        const isStored = code === 'OK' && kind !== 'delete';
        expect(
          added.map(({ value }) => value),
          what,
        ).toEqual(isStored ? [VALUE] : []);
        const version = code === 'OK' && kind !== 'append' ? added[0]?.version : state.current;
        expect((await stored(partition).get(key))?.version, what).toBe(version);
        expect(shown).not.toContain(PREFIX);
        if (code === 'BAD_REQUEST') expect(shown).toContain(`${partition}@serial`);
        if (code !== 'CONFLICT') continue;
        const current = kind === 'append' ? `head is ${state.head}` : (state.current ?? 'is absent');
        if (target.token === tokens.reader) expect(shown).toContain(current);
        else expect(shown).not.toMatch(/\d-\w{13}|absent|"head"|head is|index/i);
      }
}

const { command, ...OVER_HTTP } = SURFACES;
const ENTRIES = ['node', 'gateway', 'handler'] as const;

test.each(
  Object.entries(OVER_HTTP).flatMap(([name, surface]) =>
    ENTRIES.map((entry) => [name, entry, surface] as const),
  ),
)(
  'conditions: a write is stored only if its condition holds, and refused in an ordinary partition (%s, %s)',
  async (_, entry, surface) => {
    const runs = [
      [tokens.reader, '@serial'],
      [tokens.blind, '@serial'],
      [tokens.reader, ''],
    ] as const;
    await Promise.all(
      runs.map(([token, suffix]) =>
        checkSurface(surface, { url: urls[entry], token, partition: `p${++names}${suffix}` }, [
          'unused',
          'live',
          'deleted',
        ]),
      ),
    );
  },
);

test.each(['@serial', ''])(
  'conditions: the command follows the same rule (suffix "%s")',
  async (suffix) => {
    const target = { url: urls.gateway, token: tokens.reader, partition: `command${suffix}` };
    await checkSurface(command, target, suffix === '' ? ['live'] : ['live', 'deleted']);
  },
  60_000,
);

test('conditions: the command prints the head, and refuses a condition that it cannot honour', async () => {
  const env = { MENDLOG_CLUSTER: urls.node, MENDLOG_TOKEN: tokens.reader };
  const run = (line: string) => runMendlog(line.split(' '), { env });
  expect((await run('append shell@serial a b --if-head 0')).stdout).toMatch(/^1-\w+\n2-\w+\n$/);
  for (const line of [
    'append shell@serial --if-head 2',
    'put shell@serial k v --if-version=',
    'put shell@serial k v --if-head 2',
  ])
    expect(await run(line), line).toMatchObject({ status: 1 });
  expect(await run('head shell@serial')).toMatchObject({ status: 0, stdout: '2\n' });
});

test.each(ENTRIES)('browser client: concurrent modify() calls lose no update (%s)', async (entry) => {
  const target = { url: urls[entry], token: tokens.reader, partition: `count-${entry}@serial` };
  const counters = [1, 2, 3].map(() => browserPartition(target));
  const calls = counters.flatMap((one) =>
    [1, 2, 3, 4, 5].map(() => one.modify('n', (n = 0) => Number(n) + 1)),
  );
  expect(new Set((await Promise.all(calls)).map(({ value }) => value)).size).toBe(15);
  expect(await counters[0]?.get('n')).toMatchObject({ value: 15 });
  expect(await counters[0]?.head()).toBe(15);
});

test('browser client: writeAll() is all or none, is stored once per key, and needs every permission', async () => {
  const target = { url: urls.gateway, token: tokens.reader, partition: 'atomic@serial' };
  const orders = browserPartition(target);
  const writes = [{ append: 'event' }, { delete: 'gone' }, { put: 'k', value: 1, ifAbsent: true }];
  const results = await orders.writeAll(writes, { idempotencyKey: 'one' });
  expect(await orders.writeAll(writes, { idempotencyKey: 'one' })).toEqual(results);
  expect(await orders.get('k')).toMatchObject({ id: results[2]?.id, version: results[2]?.version });
  await expect(orders.writeAll(writes)).rejects.toMatchObject({ code: 'CONFLICT', details: { index: 2 } });
  const { token } = await owner.createToken('appender', { prefix: PREFIX, append: ['*'], put: ['*'] });
  const limited = browserPartition({ ...target, token });
  await expect(limited.writeAll(writes.slice(0, 2))).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await expect(limited.head()).rejects.toMatchObject({ code: 'FORBIDDEN' });
  expect(await orders.head()).toBe(3);
});

test('browser client: a misplaced, misspelled or undefined condition is refused', async () => {
  const records = browserPartition({ url: urls.node, token: tokens.reader, partition: 'typos@serial' });
  const wrong: object[] = [
    { ifVersoin: FOREIGN },
    { ifVersion: null },
    { ifAbsent: 'yes' },
    { ifVersion: FOREIGN, ifAbsent: true },
  ];
  const calls = [
    ...[...wrong, { ifHead: 0 }, { ifVersion: undefined }].flatMap((options: object) => [
      records.put('k', 1, options),
      records.delete('k', options),
      records.writeAll([{ put: 'k', value: 1, ...options }]),
    ]),
    ...[{ ifAbsent: true }, { ifHead: undefined }, { ifHead: -1 }].map((options: object) =>
      records.append(1, options),
    ),
    records.writeAll([{ append: 1 }], Object({ ifHead: 0 })),
    records.modify('k', () => 1, Object({ ifAbsent: true })),
  ];
  for (const { code } of await Promise.all(calls.map(outcomeOf))) expect(code).toBe('BAD_REQUEST');
  expect(await records.head()).toBe(0);
});

test("conditions: a key expires through its partition's retention, unless it is put again", async () => {
  await owner.createPartition(`${PREFIX}codes@serial`, { retention: { maxAgeMs: 3000 } });
  const codes = browserPartition({ url: urls.gateway, token: tokens.reader, partition: 'codes@serial' });
  await codes.put('renewed', 0);
  const { version } = await codes.put('idle', 0, { ifAbsent: true });
  const renew = () =>
    codes.modify('renewed', (count) => (count === undefined ? Number.NaN : Number(count) + 1));
  await eventually(
    'the idle key to expire',
    () => renew().then(() => codes.get('idle')),
    (record) => record === undefined,
  );
  expect((await codes.get('renewed'))?.value).toBeGreaterThan(0);
  await expect(codes.put('idle', 1, { ifVersion: version })).rejects.toMatchObject({
    details: { isAbsent: true },
  });
  await codes.put('idle', 1, { ifAbsent: true });
  await eventually(
    'the newest key to expire too',
    () => codes.get('idle'),
    (record) => record === undefined,
  );
  await codes.put('idle', 2, { ifAbsent: true });
});
