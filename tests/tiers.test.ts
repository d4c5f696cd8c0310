// Checks tiers.ts: every test file belongs to a tier, and the random tests of the gate use a fixed seed.
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { GATE, matching, ROOT, SHARDS, sourceOf, testFiles, tiersOf } from './tiers.ts';

test('tiers: every test file is in one (else add it to tests/tiers.ts)', () => {
  const files = testFiles();
  expect(files).toContain('tests/tiers.test.ts');
  expect(files.filter((file) => tiersOf(file).length === 0)).toEqual([]);
});

test.each([
  'tests/system/new.test.ts',
  'tests/new.slow.test.ts',
  'packages/new/test/new.slow.test.ts',
  'packages/core/src/new.test.ts',
  'packages/core/test/new.spec.ts',
  'packages/console/test/new.test.tsx',
])('tiers: %s would be in none', (file) => {
  expect(tiersOf(file)).toEqual([]);
});

test('tiers: every long test is a job (else add it to scripts/test/long.mjs)', async () => {
  const { allJobs } = await import(new URL('../scripts/test/long.mjs', import.meta.url).href);
  const jobs = (await allJobs()).map(({ name }: { name: string }) => `tests/long/${name}.test.ts`);
  expect(jobs).toEqual(expect.arrayContaining(testFiles().filter((file) => tiersOf(file).includes('long'))));
});

test('tiers: every pattern matches a file', () => {
  const patterns = [...GATE, ...Object.values(SHARDS).flat()];
  expect(patterns.filter((pattern) => matching([pattern]).length === 0)).toEqual([]);
});

test('tiers: a random test of the gate runs again in a shard', () => {
  expect(tiersOf('packages/storage/test/store-model.slow.test.ts')).toEqual(['gate', 'storage']);
  expect(tiersOf('packages/core/test/record/version.test.ts')).toEqual(['quick', 'simulation']);
  expect(tiersOf('tests/commands/demo.slow.test.ts')).toEqual(['gate']);
});

test('tiers: no test draws a seed of its own (else import SEED from tests/support/seed.ts)', () => {
  const files = matching(['{packages/*/test,bench/test,tests}/**/*.ts']).filter(
    (file) => !['tests/tiers.test.ts', 'tests/support/seed.ts'].includes(file),
  );
  expect(files.filter((file) => /Math\.random|Date\.now\(\) %|env\.\w*SEED/.test(sourceOf(file)))).toEqual(
    [],
  );
});

test('tiers: an unknown shard is refused with the names of all shards', () => {
  const options = { cwd: ROOT, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync(process.execPath, ['scripts/test.mjs', '--all', 'storag'], options);
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: `There is no shard "storag": use one of ${Object.keys(SHARDS).join(', ')}.\n`,
  });
});
