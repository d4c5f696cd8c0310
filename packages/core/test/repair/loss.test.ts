// The pure rules for reporting data loss: which partitions may miss writes, how losses are identified, and the bounds
// of the loss record.
import { expect, test } from 'vitest';
import { rankedMembers } from '../../src/index.ts';
import {
  isDescribedBy,
  isLeftOver,
  judgeMissingWrites,
  type LossEntry,
  lossEntry,
  withCorruption,
  withLossEntry,
} from '../../src/repair/index.ts';
import { LOSS_ENTRIES_MAX } from '../../src/repair/loss/loss-entry.ts';
import { corruptionId } from '../../src/repair/loss/loss-ids.ts';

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
        members: NODES.map((id) => ({ id })),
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

test.each(['-----', 'xxyz-', 'xxyyz', 'xxxyy', 'xxxxy', 'xyyyy', 'xxxxx', '-xxx-'])(
  'missing writes: unknown partitions are reported exactly if some name is placed on a lost majority (zones=%s)',
  (zones) => {
    const members = NODES.map((id, i) => ({ id, zone: zones[i] === '-' ? undefined : zones[i] }));
    const rankings = Array.from({ length: 2000 }, (_, i) => rankedMembers(`p${i}`, members));
    for (const replicationFactor of [1, 2, 3, 4, 5]) {
      const sets = [...new Set(rankings.map((ids) => ids.slice(0, replicationFactor).sort().join('')))];
      for (const recovering of subsetsOf(NODES.slice(1)))
        for (const restored of subsetsOf(recovering)) {
          const evidence = { recovering, restored };
          const { hasMorePartitions } = judgeMissingWrites(
            lossEntry({ id: '1', cause: 'replaced store', foundMs: 1, evidence }),
            {
              self: 'a',
              nowMs: 2,
              partitions: [],
              replicationFactor,
              members,
              hasData: true,
              replicasOf: () => expect.unreachable(),
              heldUpTo: () => expect.unreachable(),
            },
          );
          const isAtRisk = sets.some(
            (set) =>
              2 * ['a', ...recovering].filter((id) => set.includes(id)).length > set.length &&
              !restored.some((id) => set.includes(id)),
          );
          expect(hasMorePartitions, JSON.stringify({ replicationFactor, evidence })).toBe(isAtRisk);
        }
    }
  },
);

const FOUND_MS = 1_800_000_000_500;
const reportOf = (names: string[], fields: Partial<LossEntry> = {}) =>
  lossEntry({
    id: 'other',
    cause: 'corrupt records',
    status: 'lost',
    foundMs: FOUND_MS,
    partitions: names.map((partitionId) => ({ partitionId, records: 1, fromId: 1, toId: 1 })),
    ...fields,
  });

test('loss ID: describes the reports of the same records, and no other loss', () => {
  const id = corruptionId('abc0', FOUND_MS, 'p');
  const same = [
    reportOf(['q', 'p']),
    reportOf(['p'], { foundMs: 1 }),
    reportOf(['p'], { foundMs: FOUND_MS + 5000 }),
  ];
  const others = [
    reportOf(['q']),
    reportOf(['p'], { cause: 'damaged store' }),
    reportOf(['p'], { foundMs: FOUND_MS + 3_600_000 }),
    reportOf(['p'], { foundMs: 1, status: 'acknowledged', closedMs: FOUND_MS - 5000 }),
  ];
  expect([...same, ...others].filter((report) => isDescribedBy(id, report))).toEqual(same);
  for (let at = 0; at < id.length; at++)
    expect(isDescribedBy(id.slice(0, at) + id.slice(at + 1), reportOf(['p']))).toBe(false);
});

test('loss ID: an acknowledged loss covers no report that is newer, or that names another partition', () => {
  const closed = [reportOf(['p'], { status: 'acknowledged', closedMs: FOUND_MS + 10 })];
  const open = [reportOf(['p']), reportOf(['p', 'q']), reportOf(['p'], { foundMs: FOUND_MS + 11 })];
  expect(open.map((report) => isLeftOver(report, closed))).toEqual([true, false, false]);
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
