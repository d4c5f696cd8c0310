// Two nodes find the partitions in which they differ, at a cost that follows the differences.
import { MendlogError } from '@mendlog/core';
import { replicaSummary, summariesAreEqual } from '@mendlog/core/repair';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Placement } from '../../../src/peers/replica-set-cache.ts';
import type { SketchRequest } from '../../../src/protocol/peer-calls/repair-calls.ts';
import { ChangedPartitions } from '../../../src/repair/anti-entropy/changed-partitions.ts';
import { PartitionDifferences } from '../../../src/repair/anti-entropy/partition-differences.ts';

const namesUpTo = (count: number) => counters(1, count).map((i) => `p${i}`);

/** Nodes a and b of a cluster. Both hold one record in each of their partitions. */
function pairOf(names: readonly string[], { nodeIds = ['a', 'b'], replicas = 2, isOld = false } = {}) {
  const cost = { rounds: 0, bytes: 0, listed: 0 };
  const shape = { replicas };
  const placement = new Placement(nodeIds, replicas, () => shape.replicas);
  const peer = {
    differingRoots: {
      async query(request: SketchRequest) {
        if (isOld) throw new MendlogError('NOT_FOUND', 'there is no such call');
        cost.rounds++;
        cost.bytes += request.message.length;
        return { found: await b.differences.serve(request) };
      },
    },
    roots: {
      async query({ after, limit }: { after: string; limit: number }) {
        const roots = b.store.summaries({ after }).take(limit).toArray();
        cost.listed += roots.length;
        return { roots };
      },
    },
  };
  const nodeOf = (self: string) => {
    const engine = new MemoryStore({ storeId: self, kernel, tagKeyOf });
    const store = completeStore(engine);
    const changedPartitions = new ChangedPartitions(store, () => []);
    const peers = { self, connectionTo: () => ({ call: { peer } }) as never };
    const parts = { runtime: systemRuntime, kernel, secret: Buffer.from('secret'), store, placement, peers };
    const differences = new PartitionDifferences({ ...parts, changedPartitions });
    onTestFinished(() => differences.close());
    const write = (partitions: readonly string[], counter: number): void => {
      for (const name of partitions) engine.applyNow([groupOf(name, [frame(counter)])], []);
      changedPartitions.touch(partitions);
    };
    const trim = async (name: string, counter: number): Promise<void> => {
      await store.trim(name, counter);
      changedPartitions.touch([name]);
    };
    write(
      names.filter((name) => placement.replicaSet(name).includes(self)),
      1,
    );
    return { store, changedPartitions, differences, write, trim };
  };
  const [a, b] = [nodeOf('a'), nodeOf('b')];
  const expectFound = async (): Promise<number> => {
    const held = new Set(
      [...a.store.partitions(), ...b.store.partitions()].map(({ partition }) => partition),
    );
    const expected = [...held]
      .filter((name) => ['a', 'b'].every((node) => placement.replicaSet(name).includes(node)))
      .filter((name) => !summariesAreEqual(replicaSummary(a.store, name), replicaSummary(b.store, name)));
    expect((await a.differences.differingFrom('b')).sort()).toEqual(expected.sort());
    return expected.length;
  };
  return { a, b, cost, shape, expectFound };
}

test('partition differences: five among 10,000 take one small request, and read only those', async () => {
  const { a, b, cost, expectFound } = pairOf(namesUpTo(10_000));
  expect(await expectFound()).toBe(0);
  a.write(['p1', 'only-a'], 2);
  b.write(['p2', 'only-b'], 2);
  await b.trim('p3', 1);
  const reads = [a, b].flatMap(({ store }) => [vi.spyOn(store, 'summary'), vi.spyOn(store, 'summaries')]);
  Object.assign(cost, { rounds: 0, bytes: 0 });
  expect((await a.differences.differingFrom('b')).sort()).toEqual(['only-a', 'only-b', 'p1', 'p2', 'p3']);
  expect(cost).toMatchObject({ rounds: 1, listed: 0 });
  expect(cost.bytes).toBeLessThan(1000);
  expect(reads.map(({ mock }) => mock.calls.length)).toEqual([2, 0, 3 + 4, 0]);

  b.write(namesUpTo(1000), 3);
  expect(await expectFound()).toBe(1002);
  expect(cost).toMatchObject({ rounds: 5, listed: 0 });
  // More than the longest sketch can hold.
  a.write(namesUpTo(8000), 4);
  expect(await expectFound()).toBe(8002);
  expect(cost).toMatchObject({ rounds: 9, listed: 10_001 });
});

test.each([false, true])(
  'partition differences: only shared partitions count, also after they move (n=5, previous release: %s)',
  async (isOld) => {
    const { a, b, shape, cost, expectFound } = pairOf(namesUpTo(500), {
      nodeIds: [...'abcde'],
      replicas: 3,
      isOld,
    });
    expect(await expectFound()).toBe(0);
    a.write(namesUpTo(40), 2);
    expect(await expectFound()).toBeGreaterThan(0);
    for (const replicas of [5, 1, 2]) {
      shape.replicas = replicas;
      for (const node of [a, b]) node.changedPartitions.touchAll();
      expect((await expectFound()) > 0).toBe(replicas > 1);
    }
    expect(cost.listed > 0).toBe(isOld);
  },
);

test('partition differences: a missed trim is found wherever its partition is placed', async () => {
  const { a, b } = pairOf(namesUpTo(200), { replicas: 1 });
  for (const name of namesUpTo(100)) for (const node of [a, b]) await node.trim(name, 1);
  for (const name of ['p1', 'p2', 'p150']) await b.trim(name, 2);
  const found = (await Array.fromAsync(a.differences.trimsOf('b'))).flat();
  expect(found.map(([name, { trimmedTo }]) => `${name} ${trimmedTo}`).sort()).toEqual([
    'p1 2',
    'p150 2',
    'p2 2',
  ]);
});
