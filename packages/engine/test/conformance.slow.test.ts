// Tests the storage conformance suite itself: each engine of broken-engines.ts must fail it.
// packages/storage/test/store.slow.test.ts runs the suite on the real engines.
import { describe, expect, test } from 'vitest';
import { memoryEngine } from '../../core/test/support/memory-engine.ts';
import { storeConformance } from '../src/conformance/index.ts';
import { BROKEN_ENGINES, engineWith } from './broken-engines.ts';

describe('conformance', () => {
  test('conformance: case names are unique', () => {
    const names = storeConformance(memoryEngine).map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });

  const caughtBy = ({ engine, caughtBy }: Pick<(typeof BROKEN_ENGINES)[number], 'engine' | 'caughtBy'>) => {
    const found = storeConformance(engine).find(({ name }) => name.includes(caughtBy));
    if (found === undefined) throw new Error(`no case has "${caughtBy}" in its name`);
    return found.run();
  };

  for (const broken of BROKEN_ENGINES) {
    test(`conformance: an engine that violates the contract fails (it ${broken.what})`, async () => {
      // The unmodified engine must pass.
      await caughtBy({ ...broken, engine: engineWith(() => ({})) });
      await expect(caughtBy(broken)).rejects.toThrow(/: expected .*, got /);
    });
  }

  test('conformance: the randomized case finds a contract violation and shrinks it to a few steps', async () => {
    const engine = engineWith((store) => ({
      readKeys: (partition, keys) => store.readKeys(partition, keys.slice(1), Number.MAX_SAFE_INTEGER),
    }));
    await expect(caughtBy({ engine, caughtBy: 'match a model' })).rejects.toThrow(
      /^run \d+ of seed 1, shrunk to: \[\{ batch: \[\{[^}]*\{[^}]*\}[^}]*\}\], [^\]]*\}\]: step 1: holders/,
    );
  });
});
