// Vite transforms the tests, and Node.js runs the packages' sources as they are.
//
// VITEST_TIER selects the files of one tier of tests/tiers.ts. Files share a process and its loaded modules, unless
// they change or measure those.
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration, type TestUserConfig } from 'vitest/config';
import { sourceOf, testFiles, tiersOf } from './tests/tiers.ts';

const NEEDS_OWN_PROCESS =
  /setGlobal|setFlagsFromString|runSeed|syncBuiltinESMExports|memoryUsage|getActiveResourcesInfo/;

/** vi.mock() reaches only the modules that Vite has transformed, which for these files are those of their package. */
const MOCKS_MODULES = /vi\.(mock|doMock|resetModules)\(/;

/** Node.js loads the sources faster than Vite transforms them. */
const SERVER = { deps: { external: [/\/packages\/[^/]+\/src\//] } };

// Keeps the sources without their types, so that only a file that has changed is stripped again.
process.env.NODE_COMPILE_CACHE = join(import.meta.dirname, 'node_modules/.cache/node');
// An unexpected error in a node's background work fails the run. Workers and child processes inherit this.
process.env.STRICT_MENDLOG_TASKS = '1';

export const COMMON: TestUserConfig = {
  pool: 'forks',
  // Little test code runs long enough to repay the optimizer's most expensive step.
  execArgv: ['--no-turbo-inlining'],
  // Tests bring their own certificates, so no process needs to spend time on loading the machine's.
  env: { NODE_EXTRA_CA_CERTS: '' },
  // Generous, because a test that starts nodes shares a small machine with the others.
  testTimeout: 60_000,
  hookTimeout: 60_000,
  setupFiles: ['tests/support/restore-globals.ts', 'tests/support/seed-properties.ts'],
  server: SERVER,
};

const tier = process.env.VITEST_TIER;
const files = testFiles().filter((file) => tiersOf(file).some((one) => tier === undefined || one === tier));
const long = files.filter((file) => file.startsWith('tests/long/'));
const system = files.filter((file) => file.startsWith('tests/system/'));
const benchmarks = files.filter((file) => file.startsWith('bench/'));
const timed = files.filter((file) => file === 'tests/cluster/paused-nodes.slow.test.ts');
const plain = files.filter(
  (file) => ![long, system, benchmarks, timed].some((group) => group.includes(file)),
);
const mocking = plain.filter((file) => MOCKS_MODULES.test(sourceOf(file)));
const isolated = plain.filter((file) => !mocking.includes(file) && NEEDS_OWN_PROCESS.test(sourceOf(file)));
const shared = plain.filter((file) => !mocking.includes(file) && !isolated.includes(file));

/** These need root or other programs, and fail without them. scripts/install-tools.sh installs the programs. */
const EXTERNAL: TestUserConfig = { pool: 'forks', server: SERVER, hookTimeout: 60_000 };

// Projects run in the order of their names. The longest files would leave a core idle if they came last.
const projects: TestProjectInlineConfiguration[] = [
  // The benchmarks run after all other files. They saturate every core, so a cluster beside them misses its timeouts.
  { test: { ...COMMON, name: 'benchmarks', include: benchmarks, sequence: { groupOrder: 1 } } },
  { test: { ...EXTERNAL, name: 'external', include: system, testTimeout: 180_000 } },
  { test: { ...COMMON, name: 'isolated', include: isolated } },
  { test: { ...EXTERNAL, name: 'long', include: long, testTimeout: 600_000 } },
  ...Array.from(
    Map.groupBy(mocking, (file) => file.split('/')[1]),
    ([name, include]) => {
      const external = [new RegExp(`/packages/(?!${name}/)[^/]+/src/`)];
      return { test: { ...COMMON, name: `mocking ${name}`, include, server: { deps: { external } } } };
    },
  ),
  { test: { ...COMMON, name: 'shared', include: shared, isolate: false } },
  // This file pauses nodes for just under a limit, so it runs alone: the load of another file would lengthen the pauses.
  { test: { ...COMMON, name: 'timed', include: timed, sequence: { groupOrder: 2 } } },
];

export default defineConfig({
  test: {
    // Most tests wait for processes and disks part of the time: two files share even a single core. An external
    // one starts a cluster, and some a browser or a JVM too.
    maxWorkers: system.length + long.length > 0 ? 2 : Math.max(2, availableParallelism() - 1),
    // A test that is focused by mistake hides all others.
    allowOnly: false,
    projects: projects
      .filter(({ test }) => test?.include?.length)
      .map((project) => ({ ...project, extends: true })),
  },
});
