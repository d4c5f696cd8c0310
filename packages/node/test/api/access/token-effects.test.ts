// A token cannot use a permitted call to achieve a forbidden effect, such as replacing a record by an append, or to
// learn hidden partition names.
import { createClient } from '@mendlog/client';
import { decodeFrame, draftOf, encodeDrafts, LIMITS } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { BareCluster, contentsOf } from '@mendlog/test-support/bare-cluster';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { Connection } from '@mendlog/transport/connection';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { subscribed } from '../../../src/api/calls/subscribed.ts';
import { ANYONE } from '../../../src/protocol/identity.ts';

let cluster: BareCluster;
let gateway: Awaited<ReturnType<typeof gatewayOf>>;
let owner: ReturnType<typeof ownerOf>;
beforeAll(async () => {
  cluster = await BareCluster.start(2, { ...CLOSED, replicationFactor: 2 });
  gateway = await gatewayOf(cluster, { replicationFactor: 2 });
  owner = ownerOf(cluster);
});
afterAll(async () => {
  await owner.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

describe.each(['n1', 'n2', 'gateway'])('through %s', (entry) => {
  const partition = `audit-${entry}`;
  const writer = async (name: string) => {
    const { token } = await owner.createToken('writer', { read: [name], append: [name] });
    const connection = new Connection<NodeCalls>({ url: cluster.urls[entry] ?? gateway.url, token });
    await connection.waitUntilOpen(5000);
    const { batches } = connection.call;
    const write = (groups: Parameters<typeof encodeDrafts>[0], consistency: 'ONE' | 'ALL' = 'ALL') =>
      batches.write.mutate({ packed: encodeDrafts(groups), consistency });
    return { batches, write, [Symbol.dispose]: () => connection.close() };
  };

  test('permissions: an append replaces no record, and its retry is stored once', async () => {
    using token = await writer(partition);
    const append = (text: string, id: Uint8Array, attempt: number) => {
      const drafts = [draftOf({ value: Buffer.from(JSON.stringify(text)), append: { id, attempt } })];
      return token.write([{ partition, drafts, floor: attempt }]);
    };
    await owner.partition(partition).append('of the owner', { consistency: 'ALL' });
    const ownKey = new Uint8Array(16).fill(7);
    for (const attempt of [0, 1]) await append('own', ownKey, attempt);
    const read = () => token.batches.read.query({ partition, ids: ['1', '2'] });
    const before = await read();
    const keys = before.records.flatMap(({ frames }) =>
      frames.flatMap((one) => decodeFrame(one).append?.id ?? []),
    );
    expect(keys).toHaveLength(2);
    for (const key of [...keys, ownKey])
      for (const attempt of [0, 2, 255]) expect((await append('forged', key, attempt)).refused).toEqual([]);
    expect(await read()).toEqual(before);
    expect(await contentsOf(owner, partition, 'ALL')).toEqual([
      'forged',
      'forged',
      'forged',
      'of the owner',
      'own',
    ]);
  });

  test('permissions: a token cannot advance the counters at will, but keeps its causal order', async () => {
    const name = `counters-${entry}`;
    using token = await writer(name);
    const groupWithFloor = (floor: number) => ({
      partition: name,
      drafts: [draftOf({ value: Buffer.from('1') })],
      floor,
    });
    const jumps = Array.from({ length: 100 }, (_, i) => groupWithFloor((i + 1) * 2 ** 22));
    expect(await token.write([groupWithFloor(LIMITS.floorJumpMax)])).toMatchObject({ counters: [1] });
    expect(await token.write([groupWithFloor(LIMITS.floorJumpMax)], 'ONE')).toMatchObject({
      refused: [[0, { code: 'CLOCK_JUMP' }]],
    });
    expect(await token.write([groupWithFloor(5000)], 'ONE')).toMatchObject({ counters: [5001] });
    await token.write(jumps);
    expect((await owner.partition(name).details())?.head).toBeLessThan(2 * LIMITS.tokenFloorJumpMax);
  });
});

test.each(['', 't.'])('permissions: pages of a list reveal no hidden name (prefix "%s")', async (prefix) => {
  const visible = ['b1', 'b2', 'news'];
  for (const name of [...visible, 'a-hidden', 'c-hidden', 'd-hidden', 'news-hidden', 'z-hidden'])
    await owner.partition(prefix + name).append(1, { consistency: 'ALL' });
  const { token } = await owner.createToken('page', {
    ...(prefix && { prefix }),
    read: ['b*', 'missing'],
    append: ['news'],
  });
  const headers = { authorization: `Bearer ${token}` };
  for (const url of [cluster.urlOf('n1'), gateway.url])
    for (const limit of [1, 2, 100]) {
      const names: string[] = [];
      for (let cursor: string | undefined = ''; cursor !== undefined;) {
        const response = await fetch(`${url}/api/partitions?limit=${limit}&cursor=${cursor}`, { headers });
        const text: string = await response.text();
        expect(text).not.toMatch(/hidden|audit|counters/);
        const page: { partitions: { partitionId: string }[]; next?: string } = JSON.parse(text);
        names.push(...page.partitions.map(({ partitionId }) => partitionId));
        cursor = page.next;
      }
      expect(names).toEqual(visible);
    }
});

test('permissions: a tail ends with UNAUTHORIZED when its token expires', async () => {
  await owner.partition('ticker').append(1);
  const { token } = await owner.createToken('short', { read: ['*'], expiresAt: new Date(Date.now() + 500) });
  await using client = createClient({
    nodes: Object.values(cluster.urls),
    token: `${token}\r\n`,
    timeoutMs: 1000,
  });
  const tail = async () => {
    for await (const record of client.partition('ticker').tail()) expect(record.value).toBe(1);
  };
  await expect(tail()).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
});

test('permissions: a tail over HTTP ends with UNAUTHORIZED when its token is revoked', async () => {
  await owner.partition('feed').append(1);
  const { id, token } = await owner.createToken('page', { read: ['*'] });
  const input = encodeURIComponent(JSON.stringify({ partitionId: 'feed' }));
  const response = await fetch(`${gateway.url}/trpc/records.tail?input=${input}`, {
    headers: { authorization: `Bearer ${token}` },
  });
  let events = '';
  let revocation: Promise<unknown> | undefined;
  for await (const text of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    events += text;
    if (/^id: /m.test(events)) revocation ??= owner.revokeToken(id);
  }
  expect(await revocation).toMatchObject({ state: 'revoked' });
  expect(events).toContain('UNAUTHORIZED');
});

test('permissions: a busy subscription delivers nothing once its token is no longer valid', async () => {
  const delivered: number[] = [];
  const expectServed = () => {
    if (delivered.length === 2) throw new Error('revoked');
  };
  const tails = { runtime: systemRuntime, admit: () => new DisposableStack() };
  const items = subscribed(
    tails,
    { identity: { ...ANYONE, expectServed }, signal: undefined },
    async function* () {
      yield* [1, 2, 3];
    },
  );
  const consume = async () => {
    for await (const item of items) delivered.push(item);
  };
  await expect(consume()).rejects.toThrow('revoked');
  expect(delivered).toEqual([1, 2]);
});
