// A quick sample of seeds. sweeps.slow.test.ts runs more.
import { expect, test } from 'vitest';
import { runSeeds } from './run-seeds.js';

test('simulator: all invariants hold', {
  timeout: 600_000,
}, async () => {
  const perRun = await runSeeds('records', 20);
  expect(perRun('append ok', 'put ok', 'get ok')).toBeGreaterThan(100);
});
