// When a corrupt record counts as lost. recovery.slow.test.ts covers the repair on real nodes.
import type { DamagedBlock, Store } from '@mendlog/core';
import { version } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';
import { CorruptionRepair } from '../../../src/repair/anti-entropy/corruption-repair.ts';

const blockOf = (counter: number): DamagedBlock => ({
  partition: 'p',
  id: `block ${counter}`,
  records: 1,
  counters: { from: counter, to: counter },
  written: undefined,
  versions: () => [version(counter)],
});

test.each([
  { trimmedTo: 0, lost: 2 },
  { trimmedTo: 5, lost: 1 },
  { trimmedTo: 9, lost: 0 },
])(
  'corrupt records: a record trimmed right after a failed repair is not reported as lost (%o)',
  async (expected) => {
    const state = { nowMs: 1, trimmedTo: 0 };
    const warnings: number[] = [];
    const integrity = {
      damagedBlocks: () => [5, 9].filter((counter) => counter > state.trimmedTo).map(blockOf),
      suspectPartitions: () => [],
      missingFiles: () => [],
      rememberDamaged: async () => {},
    };
    const store = { trimmedTo: () => state.trimmedTo, integrity } as unknown as Store;
    const lost = () => store.integrity.damagedBlocks().filter((block) => records.isLost(block));
    const records = new CorruptionRepair({
      runtime: { now: () => state.nowMs, setInterval() {} },
      store,
      rate: { waitMs: () => 0 },
      onPass() {},
      peers: { self: 'a', onAlive() {} },
      placement: { replicaSet: () => ['a'] },
      log: { warn: (_: string, { records }: { records: number }) => warnings.push(records) },
    } as unknown as ConstructorParameters<typeof CorruptionRepair>[0]);
    await records.repair();
    await records.repair();
    expect(lost()).toEqual([]);

    Object.assign(state, { nowMs: 1001, trimmedTo: expected.trimmedTo });
    await records.repair();
    expect(lost().length).toBe(expected.lost);
    expect(warnings).toEqual(expected.lost > 0 ? [expected.lost] : []);
  },
);
