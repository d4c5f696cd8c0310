// Unit tests import a package's sources ('../src/x.js'); imports of another package resolve to its built dist.
//
// VITEST_TIER selects the files of one tier of tests/tiers.ts. Files share a process and its loaded modules, unless
// they change or measure those.
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve, sep } from 'node:path';
import {
  defineConfig,
  type Plugin,
  type TestProjectInlineConfiguration,
  type TestUserConfig,
} from 'vitest/config';
import { sourceOf, testFiles, tiersOf } from './tests/tiers.js';

const NEEDS_OWN_PROCESS =
  /vi\.(mock|doMock|resetModules)\(|setGlobal|setFlagsFromString|runSeed|syncBuiltinESMExports|memoryUsage|getActiveResourcesInfo/;

/** Node.js loads built packages faster than Vite transforms them. vi.mock() does not reach into them. */
const SERVER = { deps: { external: [/\/packages\/[^/]+\/dist\//] } };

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

/**
 * Has tests import the compiled form of a source. Vite then need not transform it, and a process does not load it
 * twice. Only the scripts that run after a build ask for this.
 */
const compiledSources: Plugin = {
  name: 'compiled-sources',
  enforce: 'pre',
  resolveId(source, importer = '') {
    if (!source.startsWith('.')) return undefined;
    const path = resolve(importer, '..', source).replaceAll(sep, '/');
    const compiled = path.replace(/(\/packages\/[^/]+)\/src\//, '$1/dist/');
    return compiled !== path && existsSync(compiled) ? compiled : undefined;
  },
};

/** Has the node's sources import those of the store, so that a test that spies on a class of the store reaches it. */
const storageSources: Plugin = {
  name: 'storage-sources',
  enforce: 'pre',
  async resolveId(source, importer = '') {
    if (!source.startsWith('@mendlog/storage') || !importer.includes('/packages/node/src/')) return undefined;
    return (await this.resolve(source, importer))?.id.replace(
      /\/storage\/dist\/(.*)\.js$/,
      '/storage/src/$1.ts',
    );
  },
};

// Vitest keys its cache of transformed modules by the plugins' names, so a plugin that is off must be absent.
const plugins = process.env.VITEST_COMPILED ? [compiledSources, storageSources] : [storageSources];

const tier = process.env.VITEST_TIER;
const files = testFiles().filter((file) => tiersOf(file).some((one) => tier === undefined || one === tier));
const long = files.filter((file) => file.startsWith('tests/long/'));
const system = files.filter((file) => file.startsWith('tests/system/'));
const benchmarks = files.filter((file) => file.startsWith('bench/'));
const timed = files.filter((file) => file === 'tests/cluster/paused-nodes.slow.test.ts');
const plain = files.filter(
  (file) => ![long, system, benchmarks, timed].some((group) => group.includes(file)),
);
const isolated = plain.filter((file) => NEEDS_OWN_PROCESS.test(sourceOf(file)));
const shared = plain.filter((file) => !isolated.includes(file));

/** These need root or other programs, and fail without them. scripts/install-tools.sh installs the programs. */
const EXTERNAL: TestUserConfig = { pool: 'forks', server: SERVER, hookTimeout: 60_000 };

// Projects run in the order of their names. The longest files would leave a core idle if they came last.
const projects: TestProjectInlineConfiguration[] = [
  // The benchmarks run after all other files. They saturate every core, so a cluster beside them misses its timeouts.
  {
    test: { ...COMMON, name: 'benchmarks', include: benchmarks, sequence: { groupOrder: 1 } },
    plugins,
  },
  { test: { ...EXTERNAL, name: 'external', include: system, testTimeout: 180_000 } },
  { test: { ...COMMON, name: 'isolated', include: isolated }, plugins: [storageSources] },
  { test: { ...EXTERNAL, name: 'long', include: long, testTimeout: 600_000 } },
  {
    test: { ...COMMON, name: 'shared', include: shared, isolate: false },
    plugins,
  },
  // This file pauses nodes for just under a limit, so it runs alone: the load of another file would lengthen the pauses.
  {
    test: { ...COMMON, name: 'timed', include: timed, sequence: { groupOrder: 2 } },
    plugins,
  },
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
