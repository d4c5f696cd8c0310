// Model test: the LMDB engine and its in-memory oracle return the same results, whether data is in the
// journal, in blocks or moving between them, and after restarts, crashes and index rebuilds.

import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { TestStore } from '@mendlog/test-support/test-store';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyCommands, anyManner } from './support/store-commands.ts';
import { Oracle } from './support/store-oracle.ts';

const RUNS = scaled(60);
const REPLAY = replay('store-model.slow.test.ts');

test(`store: the LMDB and in-memory engines return the same results, even across crashes (runs=${RUNS}; ${REPLAY})`, async () => {
  await fc.assert(
    fc.property(anyCommands, anyManner, async (commands, manner) => {
      await using opened = new TestStore();
      await fc.asyncModelRun(() => ({ model: new Oracle(), real: { opened, manner } }), commands);
      const { findings } = await opened.store.verify();
      expect(findings).toEqual([]);
    }),
    { numRuns: RUNS, seed: SEED },
  );
});
