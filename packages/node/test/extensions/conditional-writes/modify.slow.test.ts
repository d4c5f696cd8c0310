// modify() counts once, and finds out after a lost reply whether its write was stored (I41).
import { MendlogError } from '@mendlog/core';
import { KeyModifier, SERIAL_BATCH_BYTES_MAX, type StoredKey, usedKeysOf } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { soon } from '@mendlog/test-support/eventually';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { ConditionalWrites } from '../../../src/extensions/conditional-writes/conditional-writes.ts';
import { PartitionOwners } from '../../../src/extensions/conditional-writes/partition-owners.ts';
import {
  CARRYING_BATCHES_MAX,
  KNOWN_SLOTS_MAX,
  UsedKeys,
} from '../../../src/extensions/conditional-writes/used-keys.ts';

let cluster: BareCluster;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

const { writeAll } = ConditionalWrites.prototype;
const add = (count = 0): number => count + 1;
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const keyOf = (sequence: number) => ({ idempotencyKey: `__mendlog.modify:${'a'.repeat(32)}:${sequence}` });

/** Fails the next write with an unknown outcome, once `meanwhile` has run. */
function lose(what: 'request' | 'reply', meanwhile: () => Promise<unknown>): void {
  vi.spyOn(ConditionalWrites.prototype, 'writeAll').mockImplementationOnce(async function (
    this: ConditionalWrites,
    ...given
  ) {
    if (what === 'reply') await writeAll.apply(this, given);
    await meanwhile();
    throw new MendlogError('CONNECTION_LOST', 'planted');
  });
}

/** Ends a partition's ballot, so that its next write meets an owner that remembers nothing. */
async function replaceOwner(partition: string): Promise<void> {
  const { head } = PartitionOwners.prototype;
  const spy = vi.spyOn(PartitionOwners.prototype, 'head').mockImplementationOnce(async function (
    this: PartitionOwners,
    ...given
  ) {
    const run = () => Promise.reject(new MendlogError('UNAVAILABLE', 'planted'));
    await this.run(partition, { caller: given[1], bytes: 0, run }).catch(() => {});
    return await head.apply(this, given);
  });
  await cluster.client('n1').partition(partition).head();
  expect(spy).toHaveBeenCalled();
}

const CASES = (['request', 'reply'] as const).flatMap((what) =>
  [undefined, 10].flatMap((first) => [false, true].map((isReplaced) => ({ what, first, isReplaced }))),
);

test.each(CASES)(
  'modify: counts once beside a rival with the same result (lost $what, from $first, new owner: $isReplaced)',
  async ({ what, first, isReplaced }) => {
    const name = `${what}-${first}-${isReplaced}@serial`;
    const counts = cluster.client('n1', { timeoutMs: 1500 }).partition<number>(name);
    const rival = cluster.client('n2').partition<number>(name);
    // The slot's earlier write must not be taken for this one.
    await counts.modify('other', add);
    if (first !== undefined) await counts.put('k', first);
    lose(what, async () => {
      await rival.modify('k', add);
      if (isReplaced) await replaceOwner(name);
    });
    const { value, ...written } = await counts.modify('k', add);
    expect(value).toBe((first ?? 0) + (what === 'reply' ? 1 : 2));
    expect(Object.keys(written)).toEqual(['version', 'id', 'acks']);
    expect((await counts.get('k'))?.value).toBe((first ?? 0) + 2);
  },
);

test.each(['delete', 'drop'] as const)('modify: does not create a key again after a %s', async (how) => {
  const counts = cluster.client('n1').partition<number>(`${how}@serial`);
  const rival = cluster.client('n2').partition(counts.name);
  lose('reply', () =>
    (how === 'drop' ? rival.drop() : rival.delete('k')).then(() => replaceOwner(rival.name)),
  );
  expect(await counts.modify('k', add)).toMatchObject({ value: 1, id: 1 });
  expect(await counts.get('k')).toBeUndefined();
});

test('modify: if every send fails, the outcome is unknown and not retryable', async () => {
  vi.spyOn(ConditionalWrites.prototype, 'writeAll').mockRejectedValue(
    new MendlogError('WRITE_TIMEOUT', 'planted'),
  );
  const modifying = cluster.client('n1').partition<number>('outage@serial').modify('k', add);
  await expect(modifying).rejects.toMatchObject({ code: 'WRITE_TIMEOUT', retryable: false });
});

test('modify: a send that arrives after the next write of its slot is refused, by every owner', async () => {
  const keys = cluster.client('n1').partition('late@serial');
  const create = () => keys.writeAll([{ put: 'k', value: 1, ifAbsent: true }], keyOf(1));
  await create();
  await keys.writeAll([{ delete: 'k' }], keyOf(2));
  await expect(create()).rejects.toThrow('a later write');
  await replaceOwner(keys.name);
  await expect(create()).rejects.toThrow('a later write');
  expect(await keys.head()).toBe(2);
});

test('modify: the cluster keeps one record for each concurrent call, however many follow', async () => {
  const client = cluster.client('n1');
  const counts = client.partition<number>('bounded@serial');
  await Promise.all(
    range(4).map(async (i) => {
      for (const round of range(40)) await counts.modify(`k${i}.${round % 5}`, add);
    }),
  );
  const keys = client.partition<StoredKey>(usedKeysOf(counts.name));
  const own = await soon(
    'the owner to publish the keys',
    async () => (await all(keys.entries())).filter(({ value }) => value?.partition === counts.name),
    ({ length }) => length > 0,
  );
  expect(own.length).toBeLessThanOrEqual(4);
});

test('modify: an owner carries keys for a bounded time and size, and remembers a bounded number', async () => {
  const [readUsedKey, putUsedKey] = [vi.fn(async () => undefined), vi.fn(async () => {})];
  const used = new UsedKeys({ read: readUsedKey, put: putUsedKey }, { counter: 1, origin: 'a' });
  const useOf = (i: number) => ({
    name: `key${i}`,
    hash: '',
    position: { slot: `slot${i}`, sequence: 1, ownName: () => `key${i}` },
  });
  const carried = async (slots: number[], bytes = 0): Promise<number> => {
    const write = { partition: 'p', bytes: new Uint8Array(bytes), ends: [] };
    const requests = [{ write }, ...slots.map((i) => ({ write, once: useOf(i) }))];
    const keys = slots.map((i) => [useOf(i).name, Object({})] as const);
    return (await used.carry({ head: 0, runs: [], keys, origins: [] }, Object(requests))).keys.length;
  };
  for (const _ of range(CARRYING_BATCHES_MAX)) expect(await carried([0, 1])).toBe(2);
  expect([await carried([]), putUsedKey.mock.calls.length]).toEqual([0, 2]);
  expect([await carried([0]), await carried([], SERIAL_BATCH_BYTES_MAX - 100)]).toEqual([1, 0]);
  await carried(range(KNOWN_SLOTS_MAX + 1));
  expect(await carried([])).toBe(0);
  expect(await used.read(useOf(1))).toEqual({ attempt: 1 });
  expect(readUsedKey).not.toHaveBeenCalled();
  await used.read(useOf(0));
  expect(readUsedKey).toHaveBeenCalledWith('slot0', expect.anything());
});

test('modify: a client reuses a bounded number of slots, and none whose write has rejected', async () => {
  const randomBytes = vi.fn((length: number) => crypto.getRandomValues(new Uint8Array(length)));
  const modifier = new KeyModifier({ pause: async () => {}, random: () => 0, randomBytes });
  const modify = (i: number) => modifier.run(`${i}`, (withKey) => withKey(async (key) => key));
  await expect(
    modifier.run('k', (withKey) => withKey(() => Promise.reject(new Error('lost')))),
  ).rejects.toThrow();
  expect([await modify(0), await modify(1)].map((key) => key.slice(-2))).toEqual([':1', ':2']);
  await Promise.all(range(5000).map(modify));
  randomBytes.mockClear();
  await Promise.all(range(5000).map(modify));
  expect(randomBytes).toHaveBeenCalledTimes(5000 - 4096);
});
