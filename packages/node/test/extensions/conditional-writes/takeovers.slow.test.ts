// Owners of serial partitions that fail, compete and restart, on real nodes.
import { bytesCodec, type Client } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { ballotsOf, decodeBatchState } from '@mendlog/core/extensions';
import { refusedWrite } from '@mendlog/core/quorum';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { Acceptor } from '../../../src/extensions/conditional-writes/acceptor.ts';
import { ConditionalWrites } from '../../../src/extensions/conditional-writes/conditional-writes.ts';
import { OwnedBallot } from '../../../src/extensions/conditional-writes/owned-ballot.ts';
import { Proposer } from '../../../src/extensions/conditional-writes/proposer.ts';
import { KeyReads } from '../../../src/quorum/key-reads.ts';
import { QuorumWrites } from '../../../src/quorum/quorum-writes.ts';

let cluster: BareCluster;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
  client = cluster.client('n1');
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

const { write } = QuorumWrites.prototype;
const { decide } = Proposer.prototype;
const UNKNOWN = { code: 'WRITE_TIMEOUT' };

/** Makes the next writes to a partition or register fail on their coordinator, which stores nothing. */
function failWrites(partition: string, count: number, code: 'WRITE_TIMEOUT' | 'DISK_FULL' = 'WRITE_TIMEOUT') {
  let left = count;
  const deciding = vi.spyOn(Proposer.prototype, 'decide').mockImplementation(function (
    this: Proposer,
    name,
    ballot,
    state,
    how,
  ) {
    if (ballotsOf(name) === partition && left-- > 0) return Promise.reject(new MendlogError(code, 'planted'));
    return decide.call(this, name, ballot, state, name === partition && left > 0 ? {} : how);
  });
  vi.spyOn(QuorumWrites.prototype, 'write').mockImplementation(function (
    this: QuorumWrites,
    groups,
    ...rest
  ) {
    if (!groups.some((group) => group.partition === partition) || left-- <= 0)
      return write.call(this, groups, ...rest);
    return Promise.resolve(groups.map(() => refusedWrite(new MendlogError(code, 'planted'))));
  });
  return deciding;
}

async function recordsOf(partition: string) {
  const records = await all(client.partition(partition).scan());
  return records.map(({ id, value }) => [id, value]);
}

/** The number of records in each state of the partition's register. */
async function registerOf(partition: string): Promise<number[]> {
  const states = client
    .partition(ballotsOf(partition), { codec: bytesCodec })
    .entries({ prefix: `${partition}/` });
  return (await all(states)).map(({ value }) =>
    decodeBatchState(value).runs.reduce((sum, { ends }) => sum + ends.length, 0),
  );
}

test('takeover: completes a decided batch before it judges the next write', async () => {
  const keys = client.partition('decided@serial');
  const { version } = await keys.put('k', 'old');
  failWrites(keys.name, 1);
  await expect(keys.put('k', 'decided', { ifVersion: version })).rejects.toMatchObject(UNKNOWN);
  expect(await keys.get('k')).toMatchObject({ value: 'old' });
  await expect(keys.put('k', 'late', { ifVersion: version })).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await recordsOf(keys.name)).toEqual([[2, 'decided']]);
});

test('takeover: a retry finds its first attempt before its condition is judged', async () => {
  const partition = client.partition<number>('retried@serial');
  const calls = [
    () => partition.append(1),
    () => partition.appendAll([2, 3], { ifHead: 1 }),
    () => partition.append(4, { idempotencyKey: 'a' }),
    () => partition.writeAll([{ put: 'k', value: 5, ifAbsent: true }], { idempotencyKey: 'b' }),
    () => partition.modify('k', (n = 0) => n + 1),
  ];
  for (const call of calls) {
    failWrites(partition.name, 1);
    await call();
  }
  expect(await partition.head()).toBe(6);
  expect(await recordsOf(partition.name)).toEqual([1, 2, 3, 4, 6].map((n) => [n, n]));
});

test('takeover: a batch that was never proposed is judged again at its retry', async () => {
  const log = client.partition('undecided@serial');
  await log.append('first');
  const failing = failWrites(ballotsOf(log.name), 1);
  const appending = log.append('lost', { ifHead: 1 }).catch((error: unknown) => error);
  await vi.waitFor(() => expect(failing).toHaveBeenCalled(), { interval: 1 });
  const other = await log.append('other');
  const expected = other.id === 2 ? { code: 'CONFLICT', details: { head: 2 } } : { id: 2 };
  expect(await appending).toMatchObject(expected);
  expect(await log.head()).toBe(other.id);
});

test('takeover: a drop removes a batch that was decided but not published', async () => {
  const keys = client.partition('dropped@serial');
  await keys.put('a', 1);
  failWrites(keys.name, 1);
  await expect(keys.put('b', 2)).rejects.toMatchObject(UNKNOWN);
  await keys.drop();
  expect([await keys.head(), await recordsOf(keys.name), await registerOf(keys.name)]).toEqual([2, [], []]);
});

test.each(['trimmed', 'purged'])('takeover: a batch that was %s counts as published', async (how) => {
  const keys = client.partition(`${how}@serial`);
  // Keep the batch in the register.
  vi.spyOn(OwnedBallot.prototype, 'cleanUp').mockRejectedValue(new Error('planted'));
  await keys.writeAll([{ put: 'a', value: 1 }, { delete: 'b' }]);
  await (how === 'trimmed' ? keys.trim(2) : cluster.purge(keys.name));
  failWrites(ballotsOf(keys.name), 1);
  await expect(keys.put('c', 1)).rejects.toMatchObject(UNKNOWN);
  // The next write of c itself would skip IDs, to outrank the failed one.
  expect(await keys.put('d', 2, { ifAbsent: true })).toMatchObject({ id: 3 });
  expect(await keys.get('c')).toBeUndefined();
});

test('trims: without a working owner, as on a full disk, all batches but the last are trimmed', async () => {
  const log = client.partition('full@serial');
  for (const value of [1, 2, 3]) await log.append(value);
  failWrites(ballotsOf(log.name), Number.POSITIVE_INFINITY, 'DISK_FULL');
  await expect(log.put('k', 0)).rejects.toMatchObject({ code: 'DISK_FULL' });
  await expect(log.trim(3)).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect(await recordsOf(log.name)).toEqual([[3, 3]]);
  vi.restoreAllMocks();
  await log.trim(3);
  expect(await recordsOf(log.name)).toEqual([]);
});

test('steps: a put of a key that its owner has written takes one call to each peer', async () => {
  const keys = client.partition('steps@serial');
  // Idle owners must not add their steps.
  vi.spyOn(OwnedBallot.prototype, 'needsCleanUp', 'get').mockReturnValue(false);
  // A slow disk takes the longer way, so the steps are counted until one round has none.
  const [reads, writes] = [vi.spyOn(KeyReads.prototype, 'read'), vi.spyOn(QuorumWrites.prototype, 'write')];
  const accepts = vi.spyOn(Acceptor.prototype, 'acceptFrom');
  const round = async (): Promise<number[]> => {
    const key = crypto.randomUUID();
    const { version } = await keys.put(key, 1, { ifAbsent: true });
    await cluster.converged();
    vi.clearAllMocks();
    await keys.put(key, 2, { ifVersion: version });
    await cluster.converged();
    return [reads, writes, accepts].map(({ mock }) => mock.calls.length);
  };
  await expect.poll(round, { timeout: 30_000 }).toEqual([0, 0, 2]);
});

test.each([1, 2, 5])('steps: conditions hold across restarts (replicas=%i)', async (replicationFactor) => {
  await using sized = await BareCluster.start(Math.max(3, replicationFactor));
  await sized.client('n1').createPartition('sized@serial', { replicationFactor });
  const first = await sized.client('n1').partition('sized@serial').put('k', 1, { ifAbsent: true });
  const { version } = await sized
    .client('n2')
    .partition('sized@serial')
    .put('k', 2, { ifVersion: first.version });
  await sized.stopAll();
  await sized.startAll();
  await sized.allSeen();
  const keys = sized.client('n3').partition('sized@serial');
  await expect(keys.put('k', 3, { ifVersion: first.version })).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await keys.put('k', 3, { ifVersion: version })).toMatchObject({ id: 3 });
});

test('owners: rivals lose no update, and leave one empty state when they are idle', async () => {
  // Execute each call on the next node in turn.
  const nodes: ConditionalWrites[] = [];
  const { writeAllHere } = ConditionalWrites.prototype;
  let calls = 0;
  vi.spyOn(ConditionalWrites.prototype, 'writeAllHere').mockImplementation(function (
    this: ConditionalWrites,
    ...given
  ) {
    if (!nodes.includes(this)) nodes.push(this);
    return writeAllHere.apply(nodes[calls++ % nodes.length] ?? this, given);
  });
  for (let i = 0; nodes.length < 3; i++)
    await client.partition(`find${i}@serial`).put('k', 0, { ifAbsent: true });
  // The key exists first, because a client skips IDs after a put with ifAbsent whose outcome is unknown.
  await client.partition<string[]>('rivals@serial').put('k', ['first']);

  const outcomes = await Promise.all(
    cluster.ids.map(async (id) => {
      const lists = cluster.client(id).partition<string[]>('rivals@serial');
      const own: [string, string][] = [];
      for (let i = 0; own.filter(([, code]) => code === 'ok').length < 5; i++) {
        const adding = lists.modify('k', (list = []) => [...list, `${id}.${i}`]);
        own.push([
          `${id}.${i}`,
          await adding.then(
            () => 'ok',
            ({ code }: MendlogError) => code,
          ),
        ]);
        // After a timeout of the test, this loop would otherwise spin.
        expect(own.at(-1)?.[1]).not.toBe('CLOSED');
      }
      return own;
    }),
  );
  const lists = client.partition<string[]>('rivals@serial');
  const head = await lists.head();
  const list = (await lists.get('k'))?.value ?? [];
  expect([list.length, new Set(list).size]).toEqual([head, head]);
  for (const [item, code] of outcomes.flat())
    if (code !== 'WRITE_TIMEOUT') expect(list.includes(item), `${item}: ${code}`).toBe(code === 'ok');
  await expect.poll(() => registerOf(lists.name), { timeout: 10_000 }).toEqual([0]);
}, 30_000);

test('restart: a condition holds while a node is down, and that node catches up', async () => {
  await using fresh = await BareCluster.start(3);
  const keys = fresh.client('n1').partition('first@serial');
  const { version } = await keys.put('k', 1, { ifAbsent: true });
  await fresh.converged();
  await fresh.stopAll();
  await fresh.startAll({}, ['n1', 'n2']);
  const again = fresh.client('n1');
  await again.ready();
  expect(await again.partition(keys.name).put('k', 2, { ifVersion: version })).toMatchObject({ id: 2 });

  await fresh.start('n3');
  await fresh.converged();
  expect(await fresh.contents(keys.name, 'ALL')).toHaveLength(1);
}, 60_000);
