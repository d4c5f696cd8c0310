import { expect, test } from 'vitest';
import {
  judgeMissingWrites,
  LOSS_ENTRIES_MAX,
  type LossEntry,
  lossEntry,
  withCorruption,
  withLossEntry,
} from '../../src/repair/index.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];
const subsetsOf = (items: string[]) =>
  Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_, i) => bits & (1 << i)));

test('missing writes: a partition is reported exactly if some majority of its replicas has no survivor', () => {
  for (const replicas of subsetsOf(NODES).filter((nodes) => nodes.includes('a')))
    for (const recovering of subsetsOf(NODES.slice(1))) {
      const entry = lossEntry({ id: '1', cause: 'damaged store', foundMs: 1, evidence: { recovering } });
      const { partitions } = judgeMissingWrites(entry, {
        self: 'a',
        nowMs: 2,
        partitions: ['p'],
        replicationFactor: 3,
        hasData: true,
        replicasOf: () => replicas,
        heldUpTo: () => expect.unreachable(),
      });
      const quorums = subsetsOf(replicas).filter(({ length }) => 2 * length > replicas.length);
      const isAtRisk = quorums.some((quorum) =>
        quorum.every((node) => node === 'a' || recovering.includes(node)),
      );
      expect(partitions.length > 0, `${replicas} without ${recovering}`).toBe(isAtRisk);
    }
});

test.each(['lost', 'acknowledged'] as const)(
  'record of losses: is bounded, and its oldest open loss stays covered (others %s)',
  (status) => {
    const known = { cause: 'corrupt hint', hasMorePartitions: false, fromMs: 5 } as const;
    let entries = [lossEntry({ ...known, id: 'first', foundMs: 9, status: 'lost' })];
    for (let i = 0; i < 3 * LOSS_ENTRIES_MAX; i++)
      entries = withLossEntry(entries, lossEntry({ ...known, id: `${i}`, foundMs: 10 + i, status }));
    expect(entries).toHaveLength(LOSS_ENTRIES_MAX);
    expect(entries[0]).toMatchObject(
      status === 'lost' ? { status, hasMorePartitions: true, fromMs: null } : { id: 'first' },
    );
  },
);

test('corrupt records: trimming an acknowledged loss leaves no room for new damage', () => {
  const after = (entries: LossEntry[], from: number, records: number) => {
    const lost = [
      {
        partition: 'p',
        id: '1',
        records,
        counters: { from, to: 100 },
        written: undefined,
        versions: () => [],
      },
    ];
    return withCorruption(entries, {
      nowMs: 1,
      damaged: lost,
      lost,
      isChecking: false,
      identify: () => ({ id: 'new', places: [] }),
    });
  };
  const acknowledged = after([], 1, 20).map((entry) => ({
    ...entry,
    status: 'acknowledged' as const,
    accepted: entry.partitions,
  }));
  const trimmed = after(acknowledged, 50, 10);
  expect(trimmed.map(({ status }) => status)).toEqual(['acknowledged']);
  expect(after(trimmed, 50, 11).map(({ status }) => status)).toEqual(['acknowledged', 'lost']);
});
