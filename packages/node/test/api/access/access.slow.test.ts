// Authorization: every route and call with every kind of token, on a node and on a gateway.
import {
  encodeDraft,
  encodePacked,
  LIMITS,
  MendlogError,
  packItems,
  putKey,
  rangeOfCounters,
} from '@mendlog/core';
import { createGateway, type NodeCalls, type NodeOptions, type TokenFacts } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { Connection } from '@mendlog/transport/connection';
import { ownerProof } from '@mendlog/transport/psk';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { API, binaryCalls } from '../../../src/process/all-calls.ts';

const secret = 'a secret for the tests of access';
const OWNER = ownerProof(Buffer.from(secret));
const CLOSED: Partial<NodeOptions> = { access: 'tokens', secret };
const OPERATIONS = ['read', 'append', 'put', 'delete', 'administer', 'observe', 'operate'] as const;
type Operation = (typeof OPERATIONS)[number];

/** By call, who may make it with one operation alone; all of them with `any`, also without a token with `nobody`. */
const ALLOWED: Readonly<Record<string, readonly (Operation | 'any' | 'nobody')[]>> = {
  'records.append': ['append'],
  'records.appendMany': ['append'],
  'records.put': ['put'],
  'records.delete': ['delete'],
  'records.writeAll': ['append'],
  'records.head': ['read'],
  'records.get': ['read'],
  'records.read': ['read'],
  'records.scan': ['read'],
  'records.entries': ['read'],
  'records.tail': ['read'],
  'search.records': ['read'],
  'search.rows': ['read'],
  'batches.write': ['append'],
  'batches.settle': ['append'],
  'batches.appendOnce': ['append'],
  'batches.appendEachOnce': ['append'],
  'batches.writeAll': ['append'],
  'batches.head': ['read'],
  // No single permission suffices: it needs `administer` and `read`.
  'erasure.erase': [],
  'erasure.copies': [],
  'erasedFields.add': ['administer'],
  'erasedFields.has': ['administer'],
  'erasure.wipe': ['operate'],
  'batches.probe': ['any'],
  'batches.get': ['read'],
  'batches.read': ['read'],
  'batches.readEach': ['read'],
  'batches.scan': ['read'],
  'batches.entries': ['read'],
  'batches.follow': ['read'],
  'batches.changes': ['read'],
  'batches.time': ['read'],
  'relay.nodes': ['any'],
  'relay.partitions': ['any'],
  'partitions.list': ['any'],
  'partitions.get': ['read', 'append', 'put', 'delete', 'administer'],
  'partitions.create': ['administer'],
  'partitions.configure': ['administer'],
  'partitions.update': ['administer'],
  'partitions.adoptTimeZone': ['append'],
  'partitions.trim': ['administer'],
  'partitions.drop': ['administer'],
  'consumers.list': ['any'],
  'consumers.reset': ['administer'],
  'consumers.restrict': ['administer'],
  'consumers.remove': ['administer'],
  'consuming.take': ['read'],
  'consuming.commit': ['read'],
  'consuming.renew': ['read'],
  'consuming.keep': ['read'],
  'consuming.watch': ['read'],
  'transfer.describe': ['read'],
  'transfer.whole': [],
  'transfer.segments': ['read'],
  'transfer.load': [],
  'transfer.tokens': [],
  'transfer.founders': [],
  'transfer.lost': ['read'],
  'transfer.lastRecords': ['read'],
  'transfer.snapshotPage': ['read'],
  'transfer.loadTokens': [],
  'cluster.layout': ['any'],
  'cluster.health': ['any', 'nobody'],
  'cluster.summary': ['observe', 'operate'],
  'retention.list': ['any'],
  'retention.preview': ['administer'],
  'retention.set': ['administer'],
  'retention.remove': ['administer'],
  'cluster.disks': ['observe', 'operate'],
  'cluster.history': ['observe', 'operate'],
  'cluster.replicas': ['observe', 'operate'],
  'cluster.metrics': ['observe', 'operate'],
  'membership.status': ['observe', 'operate'],
  'membership.change': [],
  'membership.abort': [],
  'merkle.build': ['operate'],
  'merkle.compare': ['operate'],
  'merkle.differences': ['operate'],
  'proof.verify': ['any'],
  'proof.status': ['any'],
  'proof.trees': ['any'],
  'merkle.health': ['observe', 'operate'],
  'hints.pending': ['observe', 'operate'],
  'hints.stats': ['observe', 'operate'],
  'hints.drop': ['operate'],
  'antiEntropy.jobs': ['observe', 'operate'],
  'antiEntropy.preview': ['observe', 'operate'],
  'antiEntropy.trigger': ['operate'],
  'antiEntropy.cancel': ['operate'],
  'healing.history': ['any'],
  'healing.losses': ['observe', 'operate'],
  'healing.acknowledgeLoss': ['operate'],
  'healing.links': ['observe', 'operate'],
  'healing.limit': ['observe', 'operate'],
  'healing.setLimit': ['operate'],
  'antiEntropy.pause': ['operate'],
  'antiEntropy.resume': ['operate'],
  'jobs.list': ['observe', 'operate'],
  'jobs.pause': ['operate'],
  'jobs.resume': ['operate'],
  'jobs.trigger': ['operate'],
  'jobs.cancel': ['operate'],
  'processes.list': ['observe', 'operate'],
  'processes.kill': ['operate'],
  'processes.start': ['operate'],
  'processes.demo': ['observe', 'operate'],
  'processes.act': ['operate'],
  'tokens.create': ['any'],
  'tokens.list': ['any'],
  'tokens.own': ['any'],
  'tokens.revoke': ['any'],
};

const message = 'hello';
const range = {
  from: { counter: 0, origin: '0000000000000' },
  to: { counter: 10, origin: '0000000000000' },
  limit: 1,
};
/** What reaches the partition, so that its name is looked at. */
const inputOf = (partitionId: string): Readonly<Record<string, object>> => ({
  'records.append': { partitionId, message },
  'records.appendMany': { partitionId, messages: [message] },
  'records.put': { partitionId, key: 'k', message },
  'records.delete': { partitionId, key: 'k' },
  'records.writeAll': { partitionId, writes: [{ append: message }] },
  'records.head': { partitionId },
  'records.get': { partitionId, key: 'k' },
  'records.read': { partitionId, id: '1' },
  'records.scan': { partitionId },
  'search.records': { partition: partitionId },
  'search.rows': { partition: partitionId },
  'batches.get': { packed: encodePacked([packItems(partitionId, [putKey('k')])]) },
  'batches.appendOnce': { partition: partitionId, key: 'k', values: [new Uint8Array(1)] },
  'batches.appendEachOnce': { appends: [{ partition: partitionId, key: 'k', values: [new Uint8Array(1)] }] },
  'batches.writeAll': {
    packed: encodePacked([packItems(partitionId, [encodeDraft({ value: new Uint8Array(1) })])]),
    writes: [{}],
  },
  'batches.head': { partition: partitionId },
  'erasure.erase': { partitionId, versions: [] },
  'erasure.copies': { sources: [{ partitionId, versions: ['1-0000000000001'] }] },
  'erasedFields.add': { partitionId, fields: [] },
  'erasedFields.has': { partitionId, fields: [] },
  'erasure.wipe': {},
  'batches.read': { partition: partitionId, ids: ['1'] },
  'batches.readEach': { reads: [{ partition: partitionId, ids: ['1'] }] },
  'batches.scan': { partition: partitionId, range },
  'consuming.keep': { leases: [[partitionId, 'c', 'o', 'g']] },
  'records.entries': { partitionId },
  'batches.entries': { partition: partitionId, range: { prefix: '', limit: 1 } },
  'consumers.reset': { partitionId, name: 'c', to: 'start' },
  'consumers.remove': { partitionId, name: 'c' },
  'consumers.restrict': { partitionId, name: 'c', tokens: null },
  'consuming.renew': { partitionId, name: 'c', owner: 'o', from: 'start', release: true },
  'transfer.describe': { partition: partitionId, consistency: 'ONE' },
  'transfer.whole': { partition: partitionId, consistency: 'ONE' },
  'transfer.segments': { partition: partitionId, consistency: 'ONE', from: 1 },
  'transfer.load': { partition: partitionId, packed: encodePacked([]) },
  'transfer.tokens': { after: '' },
  'transfer.lastRecords': { partition: partitionId, after: 0 },
  'transfer.snapshotPage': { partition: partitionId, level: 'QUORUM' },
  'transfer.founders': {},
  'transfer.lost': { partition: partitionId, range: rangeOfCounters({ from: 1, to: 1 }) },
  'transfer.loadTokens': { tokens: [] },
  'partitions.get': { partitionId },
  'partitions.create': { partitionId },
  'partitions.configure': { partitionId },
  'partitions.update': { partitionId },
  'partitions.adoptTimeZone': { partitionId, timeZone: 'UTC' },
  'partitions.trim': { partitionId, to: 0 },
  'retention.preview': { pattern: partitionId },
  'retention.set': { pattern: partitionId, maxAgeMs: 86_400_000 },
  'retention.remove': { pattern: partitionId },
  'partitions.drop': { partitionId },
});

interface Made extends TokenFacts {
  readonly token: string;
}

async function ask(
  url: string,
  path: string,
  {
    token,
    method = 'GET',
    body,
  }: { token?: string | undefined; method?: string; body?: object | string } = {},
): Promise<{ status: number; headers: Headers; answer: Record<string, unknown> }> {
  const response = await fetch(url + path, {
    method,
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const text = await response.text();
  const answer = text.startsWith('{') ? JSON.parse(text) : {};
  return { status: response.status, headers: response.headers, answer };
}

async function makeToken(url: string, asked: object, token = OWNER): Promise<Made> {
  const { status, answer } = await ask(url, '/api/tokens', {
    token,
    method: 'POST',
    body: { name: 'a test', ...asked },
  });
  expect({ status, answer }).toMatchObject({ status: 201 });
  return answer as unknown as Made;
}

const grantOf = (operation: Operation, partition: string) =>
  operation === 'observe' || operation === 'operate' ? { [operation]: true } : { [operation]: [partition] };

async function codeOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return 'OK';
  } catch (thrown) {
    return thrown instanceof MendlogError ? thrown.code : String(thrown);
  }
}

describe('access', () => {
  let cluster: BareCluster;
  let gateway: Awaited<ReturnType<typeof createGateway>>;
  let doors: Record<string, string>;
  beforeAll(async () => {
    cluster = await BareCluster.start(3, CLOSED);
    const nodes = Object.fromEntries(cluster.ids.map((id) => [id, cluster.urlOf(id)]));
    gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes, secret, access: 'tokens' });
    doors = { node: cluster.urlOf('n2'), gateway: gateway.urls[0] ?? '' };
  });
  afterAll(async () => {
    await gateway.close();
    await cluster[Symbol.asyncDispose]();
  });

  test('access: this suite covers every declared call', () => {
    const declared = Object.entries(binaryCalls)
      .filter(([subject]) => subject !== 'peer')
      .flatMap(([subject, calls]) => Object.keys(calls).map((name) => `${subject}.${name}`));
    expect(Object.keys(ALLOWED).sort()).toEqual(declared.sort());
  });

  test.each(['node', 'gateway'])(
    'access: every route is checked against each single permission, and without a token (%s)',
    async (door) => {
      const url = doors[door] ?? '';
      for (const who of [...OPERATIONS, 'nobody'] as const) {
        const token = who === 'nobody' ? undefined : (await makeToken(url, grantOf(who, '*'))).token;
        for (const { method, path, call } of API.rest.routes) {
          const allowed = ALLOWED[call === 'records.ingest' ? 'records.appendMany' : call] ?? [];
          const isAllowed = allowed.includes(who) || (who !== 'nobody' && allowed.includes('any'));
          const asked = path.replace(':id', '1').replaceAll(/:[A-Za-z]+/g, 'nowhere');
          // An erase's second permission, and those of writeAll, are checked once the input is valid.
          const body = call === 'erasure.erase' && { body: { versions: [] } };
          const copies = call === 'erasure.copies' && { body: inputOf('nowhere')[call] };
          const writes = call === 'records.writeAll' && { body: { writes: [{ append: message }] } };
          const { status, headers } = await ask(url, asked, { method, token, ...body, ...copies, ...writes });
          const wanted = isAllowed ? 'taken' : who === 'nobody' ? 401 : 403;
          const got = status === 401 || status === 403 ? status : 'taken';
          // Every operation on a partition shows that it is there.
          const isOfPartition = call === 'partitions.get' && who !== 'nobody';
          if (!isOfPartition) expect({ who, call, got }).toEqual({ who, call, got: wanted });
          if (status === 401) expect(headers.get('www-authenticate')).toMatch(/^Bearer/);
        }
      }
    },
  );

  test.each(['node', 'gateway'])(
    'access: every call that names a partition requires a token for that partition (%s)',
    async (door) => {
      const url = doors[door] ?? '';
      for (const operation of OPERATIONS.slice(0, 5)) {
        const { token } = await makeToken(url, grantOf(operation, 'mine*'));
        const connection = new Connection<NodeCalls>({ url, token });
        await connection.waitUntilOpen(5000);
        for (const partition of ['mine', 'other']) {
          for (const [call, input] of Object.entries(inputOf(partition))) {
            const [subject = '', name = ''] = call.split('.');
            const asked = Reflect.get(Reflect.get(connection.call, subject), name);
            const isQuery =
              /\.(get|read|readEach|scan|head|records|count|rows|entries|describe|whole|segments|lastRecords|snapshotPage|lost|founders|tokens|preview|has)$/.test(
                call,
              );
            const outcome = await codeOf(() =>
              (isQuery ? asked.query(input) : asked.mutate(input)).then(unlessRefused),
            );
            const isAllowed = partition === 'mine' && ALLOWED[call]?.includes(operation);
            const got = outcome === 'FORBIDDEN' ? 'refused' : 'taken';
            // A batch of keys has an outcome for each.
            if (call === 'batches.get' && operation === 'read') expect(outcome).toBe('OK');
            else
              expect({ operation, partition, call, got }).toMatchObject({
                got: isAllowed ? 'taken' : 'refused',
              });
          }
        }
        connection.close();
      }
    },
  );

  test('access: forbidden writes in a batch do not fail the permitted ones', async () => {
    const url = doors.node ?? '';
    const { token } = await makeToken(url, { append: ['mine'], put: ['mine'], read: ['mine'] });
    const connection = new Connection<NodeCalls>({ url, token });
    await connection.waitUntilOpen(5000);
    const value = Buffer.from('x');
    const drafts = [
      packItems('mine', [encodeDraft({ value })]),
      packItems('other', [encodeDraft({ value })]),
      packItems('mine', [encodeDraft({ key: 'k', value })]),
      packItems('mine', [encodeDraft({ key: 'k', value: new Uint8Array(0), tombstone: true })]),
    ];
    const outcomes = await connection.call.batches.write.mutate({ packed: encodePacked(drafts) });
    expect(outcomes.refused.map(([group, { code }]) => [group, code])).toEqual([
      [1, 'FORBIDDEN'],
      [3, 'FORBIDDEN'],
    ]);
    const settled = await connection.call.batches.settle.mutate({ packed: encodePacked(drafts.slice(1, 2)) });
    expect(settled.refused).toMatchObject([[0, { code: 'FORBIDDEN' }]]);
    const keys = ['mine', 'other'].map((partition) => packItems(partition, [putKey('k')]));
    const { failed } = await connection.call.batches.get.query({ packed: encodePacked(keys) });
    expect(failed).toMatchObject([[1, { code: 'FORBIDDEN' }]]);
    connection.close();
  });

  test('access: a token with a prefix sees only its own partitions, with the prefix removed', async () => {
    const url = doors.gateway ?? '';
    const all = { read: ['*'], append: ['*'], administer: ['*'] };
    const { token } = await makeToken(url, { ...all, prefix: 'tenant7.' });
    expect(
      (await ask(url, '/api/write', { method: 'POST', body: { partitionId: 'orders', message }, token }))
        .answer,
    ).toMatchObject({ partitionId: 'orders', id: 1 });
    await ask(url, '/api/write', {
      method: 'POST',
      body: { partitionId: 'orders', message: 'of all' },
      token: OWNER,
    });
    expect((await ask(url, '/api/scan/orders', { token })).answer).toMatchObject({ records: [{ message }] });
    const listed = await ask(url, '/api/partitions', { token });
    expect(listed.answer).toMatchObject({ partitions: [{ partitionId: 'orders', records: 1 }] });
    expect((await ask(url, '/api/read/tenant7.orders/1', { token: OWNER })).answer).toMatchObject({
      message,
    });
    // One that it makes is within it.
    await ask(url, '/api/write', { token, method: 'POST', body: { partitionId: 'eu.returns', message } });
    const inner = await makeToken(url, { read: ['*'], prefix: 'eu.' }, token);
    expect(inner).toMatchObject({ prefix: 'tenant7.eu.' });
    expect((await ask(url, '/api/scan/returns', { token: inner.token })).answer).toMatchObject({
      records: [{ message }],
    });
  });

  test("access: a child token cannot exceed its parent's permissions or lifetime, and is revoked with it", async () => {
    const url = doors.node ?? '';
    const expiresAt = Date.now() + 3_600_000;
    const parent = await makeToken(url, { read: ['orders*'], observe: true, expiresAt });
    const asked = (body: object) =>
      ask(url, '/api/tokens', { token: parent.token, method: 'POST', body: { name: 'child', ...body } });
    for (const beyond of [{ read: ['*'] }, { read: ['order*'] }, { append: ['orders'] }, { operate: true }])
      expect(await asked(beyond)).toMatchObject({ status: 403 });
    expect(await asked({ read: ['orders'], expiresAt: expiresAt + 1 })).toMatchObject({ status: 400 });
    const child = (await asked({ read: ['orders.eu*'] })).answer as unknown as Made;
    expect(child).toMatchObject({ issuer: parent.id, expiresAt: new Date(expiresAt).toISOString() });
    expect((await ask(url, '/api/tokens', { token: child.token })).answer).toMatchObject({
      tokens: [{ id: child.id }],
    });
    expect(
      await ask(url, `/api/tokens/${parent.id}`, { token: child.token, method: 'DELETE' }),
    ).toMatchObject({
      status: 404,
    });
    await ask(url, `/api/tokens/${parent.id}`, { token: OWNER, method: 'DELETE' });
    for (const door of Object.values(doors))
      await soon(
        'the child to end with its parent',
        () => ask(door, '/api/tokens', { token: child.token }),
        ({ status }) => status === 401,
      );
  });

  test('access: revoking a token closes its open connections, and also applies on a node that was down', async () => {
    const url = doors.node ?? '';
    // WebSockets have room for 123 bytes of why they end.
    const { id, token } = await makeToken(url, { name: 'n'.repeat(200), read: ['*'] });
    const connections = Object.values(doors).map((door) => new Connection<NodeCalls>({ url: door, token }));
    for (const connection of connections) expect(await connection.waitUntilOpen(5000)).toBe(true);
    await cluster.stop('n3');
    await ask(url, `/api/tokens/${id}`, { token: OWNER, method: 'DELETE' });
    for (const connection of connections) {
      await soon(
        'the connection to end',
        async () => connection.refusal?.code,
        (code) => code === 'UNAUTHORIZED',
      );
      connection.close();
    }
    await cluster.start('n3');
    expect(await ask(cluster.urlOf('n3'), '/api/partitions', { token })).toMatchObject({ status: 401 });
    await cluster.allSeen();
  });

  test('access: the token list reveals no secrets, and an invalid token is rejected with a reason', async () => {
    const url = doors.node ?? '';
    const made = await makeToken(url, { read: ['*'] });
    const { answer } = await ask(url, '/api/tokens', { token: OWNER });
    expect(JSON.stringify(answer)).not.toContain(made.token.split('_')[2]);
    for (const token of [`${made.token.slice(0, -1)}g`, 'mendlog_', `mendlog_owner_${'0'.repeat(64)}`])
      expect(await ask(url, '/api/partitions', { token })).toMatchObject({
        status: 401,
        answer: { code: 'UNAUTHORIZED', detail: 'the token is not known to this cluster' },
      });
    expect((await ask(url, '/api/health')).answer).toEqual({ status: 'UP', nodes: [] });
  });
});

test('access: a change that the token has no permission for is also recorded in the audit log', async () => {
  const audited: unknown[] = [];
  const log = {
    debug() {},
    warn() {},
    info(message: string, facts?: object) {
      if (message === 'audit') audited.push(facts);
    },
  };
  await using cluster = await BareCluster.start(1, { ...CLOSED, log });
  const url = cluster.urlOf('n1');
  const { id, token } = await makeToken(url, { read: ['*'] });
  expect(await ask(url, '/api/partitions/orders', { token, method: 'DELETE' })).toMatchObject({
    status: 403,
  });
  expect(audited).toMatchObject([
    { call: 'tokens.create', outcome: 'OK' },
    { call: 'partitions.drop', token: id, outcome: 'FORBIDDEN' },
  ]);
});

test("access: a token's permissions are enforced even when tokens are optional", async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  const { answer } = await ask(url, '/api/tokens', { method: 'POST', body: { name: 'reader', read: ['*'] } });
  const write = (token?: string) =>
    ask(url, '/api/write', { token, method: 'POST', body: { partitionId: 'orders', message } });
  expect(await write()).toMatchObject({ status: 201 });
  expect(await write(String(answer.token))).toMatchObject({ status: 403, answer: { operation: 'append' } });
  // Somebody else's header, and the secret of another cluster.
  expect(await write('a-token-of-a-proxy')).toMatchObject({ status: 201 });
  expect(await write(OWNER)).toMatchObject({ status: 201 });
});

test('access: the number of tokens derived from one token is limited, so others can still be created', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  const url = cluster.urlOf('n1');
  const parent = await makeToken(url, { read: ['*'] });
  const child = await makeToken(url, { read: ['*'] }, parent.token);
  const made = () =>
    ask(url, '/api/tokens', { token: child.token, method: 'POST', body: { name: 'more', read: ['*'] } });
  for (let i = 1; i < LIMITS.tokensOfOneMax; i++) expect((await made()).status).toBe(201);
  expect(await made()).toMatchObject({ status: 503, answer: { code: 'OVERLOADED' } });
  expect(await makeToken(url, { read: ['*'] })).toMatchObject({ name: 'a test' });
});

test('access: a standard tRPC connection is closed when its token is no longer valid', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  const url = cluster.urlOf('n1');
  const { id, token } = await makeToken(url, { read: ['*'] });
  const socket = new WebSocket(`${url.replace('http', 'ws')}/trpc`, {
    headers: { authorization: `Bearer ${token}` },
  });
  const closed = new Promise((resolve) => socket.once('close', resolve));
  await new Promise((resolve) => socket.once('open', resolve));
  const answer = new Promise((resolve) =>
    socket.once('message', (data) => resolve(JSON.parse(String(data)))),
  );
  socket.send(JSON.stringify({ id: 1, method: 'query', params: { path: 'partitions.list', input: {} } }));
  expect(await answer).toMatchObject({ id: 1, result: { data: { partitions: [] } } });
  await ask(url, `/api/tokens/${id}`, { token: OWNER, method: 'DELETE' });
  expect(await closed).toBe(1008);
});

/** A batch of keyed appends has an outcome for each. */
function unlessRefused(outcomes: unknown): void {
  if (Array.isArray(outcomes) && outcomes[0]?.error !== undefined)
    throw MendlogError.fromShape(outcomes[0].error);
}
