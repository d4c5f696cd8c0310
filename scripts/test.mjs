// Runs one tier of the checks, and ends with a count of the results. docs/internals/testing.md describes the tiers.
//
//   [FILTER ...]         the quick tests; arguments go to vitest
//   --static             format, types, import rules and unused code
//   --gate               the slow tests that hold the main guarantees
//   --all [SHARD ...]    those shards; without a name, the three above and every shard
//   --long [OPTION ...]  random tests until a time budget is used up
import { runLong } from './test/long.mjs';
import { Run, seedOfRun, UsageError } from './test/run.mjs';
import { SHARDS } from './test/shards.mjs';
import { STATIC_CHECKS } from './test/static-checks.mjs';

const run = new Run();

async function runAll(names) {
  const unknown = names.find((name) => !Object.hasOwn(SHARDS, name));
  if (unknown !== undefined)
    throw new UsageError(`There is no shard "${unknown}": use one of ${Object.keys(SHARDS).join(', ')}.`);
  const seed = seedOfRun();
  if (names.length === 0) {
    await run.sideBySide(STATIC_CHECKS);
    await run.tests({ tier: 'quick' });
    await run.tests({ tier: 'gate' });
  }
  const outcomes = [];
  for (const name of names.length === 0 ? Object.keys(SHARDS) : names) {
    const [startMs, failedBefore] = [performance.now(), run.failed];
    const replay = `MENDLOG_TEST_SEED=${seed} npm run test:all -- ${name}`;
    console.log(`\n== ${replay}`);
    if (await run.install(SHARDS[name].tools)) await SHARDS[name].steps(run, { tier: name, seed });
    const seconds = Math.round((performance.now() - startMs) / 1000);
    outcomes.push(`${run.failed === failedBefore ? 'ok  ' : 'FAIL'}  ${replay} (${seconds} s)`);
  }
  console.log(`\n${outcomes.join('\n')}`);
}

async function main([mode, ...args]) {
  if (mode === '--all') return await runAll(args);
  if (mode === '--long') return await runLong(run, args);
  if (mode === '--static') return await run.sideBySide(STATIC_CHECKS);
  if (mode === '--gate') return await run.tests({ tier: 'gate' });
  await run.tests({ tier: 'quick', args: mode === undefined ? [] : [mode, ...args] });
  console.log('.ci/run adds lint, types, Rust and the main guarantees; npm run test:all runs the rest.');
}

try {
  await main(process.argv.slice(2));
  console.log(`${run.passed} passed, ${run.failed} failed`);
  process.exitCode = run.failed === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
