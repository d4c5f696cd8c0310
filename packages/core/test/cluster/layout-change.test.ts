import { expect, test } from 'vitest';
import { canForgetLayout, type LayoutFacts, layoutChange } from '../../src/cluster/layout-change.ts';
import { preferenceList } from '../../src/cluster/replica-placement.ts';
import type { ClusterLayout, KnownLayout } from '../../src/ports/stored/membership.ts';
import { majorityOf } from '../../src/quorum/consistency-levels.ts';

const PARTITIONS = Array.from({ length: 150 }, (_, i) => `p${i}`);

/** All sets of so many of them. */
function subsets<T>(of: readonly T[], size: number): T[][] {
  if (size === 0) return [[]];
  return of.flatMap((first, i) => subsets(of.slice(i + 1), size - 1).map((rest) => [first, ...rest]));
}

const meets = (some: readonly string[], others: readonly string[]) => some.some((id) => others.includes(id));

/** What becomes of a partition when nodes go for good, and new ones come that hold what another replica holds. */
function moved(partition: string, before: ClusterLayout, after: ClusterLayout) {
  const old = preferenceList(partition, before.nodes, before.replicationFactor).primaries;
  const now = preferenceList(partition, after.nodes, after.replicationFactor).primaries;
  const fresh = after.nodes.filter((id) => !before.nodes.includes(id));
  // New nodes that are a majority take themselves for a new cluster.
  const catchUp = fresh.length < majorityOf(after.nodes.length);
  const writers = subsets(old, majorityOf(old.length)).map((acks) => {
    const holders = now.filter((id) => acks.includes(id));
    const caughtUp = catchUp && holders.length > 0 ? now.filter((id) => fresh.includes(id)) : [];
    return { acks, now, holders: [...holders, ...caughtUp] };
  });
  return { old, now, fresh, writers, readers: subsets(now, majorityOf(now.length)) };
}

/** A record that was acknowledged, and a read that misses it; undefined where there is none. */
function missedRecord(before: ClusterLayout, after: ClusterLayout): string | undefined {
  for (const partition of PARTITIONS) {
    const { old, now, fresh, writers, readers } = moved(partition, before, after);
    for (const { acks, holders } of writers) {
      const blind = readers.find((asked) => !meets(asked, holders));
      if (blind !== undefined) return `${partition}: written to ${acks}, read from ${blind}`;
    }
    // Some nodes have the old list still, and those that went are dead.
    const stillOld = writers.filter(({ acks }) => acks.every((id) => after.nodes.includes(id)));
    for (const acks of readers) {
      const blind = stillOld.find(({ acks: asked }) => !meets(asked, acks));
      if (blind !== undefined)
        return `${partition}: written to ${acks}, read by the old list from ${blind.acks}`;
    }
    const stale = now.find((id) => !fresh.includes(id) && !old.includes(id));
    if (stale !== undefined) return `${partition}: written to all of ${old}, read from ${stale} alone`;
  }
  return undefined;
}

const ids = (count: number, from = 0) => Array.from({ length: count }, (_, i) => `n${from + i + 1}`);

/** Every change of up to five nodes into up to five. */
function* changes(): Generator<readonly [before: ClusterLayout, after: ClusterLayout]> {
  const factors = [1, 2, 3, 4, 5];
  for (const count of factors)
    for (let gone = 0; gone <= count; gone++)
      for (let fresh = gone === count ? 1 : 0; count - gone + fresh <= 5; fresh++)
        for (const from of factors)
          for (const to of factors) {
            const nodes = [...ids(count - gone, gone), ...ids(fresh, 5)];
            yield [
              { nodes: ids(count), replicationFactor: from },
              { nodes, replicationFactor: to },
            ];
          }
}

test('layout: a change classified as safe never hides an acknowledged record (up to 5 nodes)', () => {
  const safe = new Set<string>();
  for (const [before, after] of changes()) {
    const change = layoutChange(before, after);
    if (change === 'unsafe') continue;
    expect([before, after, missedRecord(before, after)]).toEqual([before, after, undefined]);
    if (change === 'safe') safe.add(`${before.nodes.length} to ${after.nodes.length}`);
  }
  expect([...safe].join(', ')).toBe(
    '1 to 2, 2 to 3, 2 to 1, 2 to 2, 3 to 4, 3 to 2, 3 to 3, 4 to 5, 4 to 3, 4 to 4, 5 to 4, 5 to 5',
  );
});

test('layout: the previous layout is discarded only if a majority of the new replicas holds each record (up to 5 nodes)', () => {
  for (const [before, after] of changes()) {
    if (layoutChange(before, after) !== 'safe' || !canForgetLayout(before, after)) continue;
    for (const partition of PARTITIONS) {
      const { now, writers } = moved(partition, before, after);
      const fewest = Math.min(...writers.map(({ holders }) => holders.length));
      expect([before, after, fewest >= majorityOf(now.length)]).toEqual([before, after, true]);
    }
  }
});

test('layout: for new stores, a change is unsafe only if it may remove a majority of the replicas (up to 5 nodes)', () => {
  for (const [before, after] of changes()) {
    // In that case every remaining node holds everything, and anything missing is lost.
    if (before.replicationFactor >= before.nodes.length && after.replicationFactor >= after.nodes.length)
      continue;
    const isFound = PARTITIONS.every((partition) =>
      moved(partition, before, after).writers.every(({ acks, now }) => meets(acks, now)),
    );
    const change = layoutChange(before, after, { isNew: true });
    expect([before, after, change !== 'unsafe']).toEqual([before, after, isFound]);
  }
});

const three = { nodes: ids(3), replicationFactor: 3 };

test.each<[string, KnownLayout, ClusterLayout, LayoutFacts, string]>([
  ['the same nodes in another order', three, { ...three, nodes: ['n3', 'n1', 'n2'] }, {}, 'none'],
  [
    'a replication factor already above the node count',
    three,
    { ...three, replicationFactor: 5 },
    {},
    'none',
  ],
  ['a higher replication factor', { ...three, replicationFactor: 1 }, three, {}, 'unsafe'],
  ['three nodes more than there are replicas', three, { ...three, nodes: ids(6) }, {}, 'unsafe'],
  ['one node replaced', three, { ...three, nodes: ids(3, 1) }, {}, 'safe'],
  [
    'one node replaced, with a partition of two replicas',
    three,
    { ...three, nodes: ids(3, 1) },
    { ownFactors: [2] },
    'unsafe',
  ],
  ['two nodes replaced', three, { ...three, nodes: ids(3, 2) }, {}, 'unsafe'],
  [
    'two nodes replaced, for a store that catches up first',
    three,
    { ...three, nodes: ids(3, 2) },
    { isNew: true },
    'safe',
  ],
  [
    'a node that was replaced earlier',
    { ...three, former: ['n4'] },
    { ...three, nodes: ids(3, 1) },
    {},
    'unsafe',
  ],
  ['no change, with a partition of two replicas', three, three, { ownFactors: [2] }, 'none'],
])('layout: classifies a change (%s)', (_, before, after, facts, change) => {
  expect(layoutChange(before, after, facts)).toBe(change);
});
