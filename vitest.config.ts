// Unit tests import a package's sources ('../src/x.js'); imports of another package resolve to its built dist.
//
// `npm test` runs the quick projects. A file that takes four seconds or more is named *.slow.test.ts, unless it
// covers a core guarantee. Files share a process and its loaded modules, unless they change or measure those.
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { globSync } from 'tinyglobby';
import {
  defineConfig,
  type Plugin,
  type TestProjectInlineConfiguration,
  type TestUserConfig,
} from 'vitest/config';

const root = import.meta.dirname;
const NEEDS_OWN_PROCESS =
  /vi\.(mock|doMock|resetModules)\(|setGlobal|setFlagsFromString|runSeed|syncBuiltinESMExports|memoryUsage|getActiveResourcesInfo/;

export const COMMON: TestUserConfig = {
  pool: 'forks',
  // Most tests wait for processes and disks part of the time: two files share even a single core.
  maxWorkers: Math.max(2, availableParallelism() - 1),
  // Little test code runs long enough to repay the optimizer's most expensive step.
  execArgv: ['--no-turbo-inlining'],
  // Tests bring their own certificates, and Node.js 20 takes longer to load the machine's than to start.
  env: { NODE_EXTRA_CA_CERTS: '' },
  // Generous, because a test that starts nodes shares a small machine with the others.
  testTimeout: 60_000,
  hookTimeout: 60_000,
  // A test that is focused by mistake hides all others.
  allowOnly: false,
  setupFiles: ['tests/support/restore-globals.ts'],
  // Node.js loads built packages faster than Vite transforms them. vi.mock() does not reach into them.
  server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
};

/**
 * Has tests import the compiled form of a source. Vite then need not transform it, and a process does not load it
 * twice. Only the scripts that run after a build ask for this.
 */
const compiledSources: Plugin = {
  name: 'compiled-sources',
  enforce: 'pre',
  resolveId(source, importer = '') {
    if (process.env.VITEST_COMPILED === undefined || !source.startsWith('.')) return undefined;
    const path = resolve(importer, '..', source).replaceAll(sep, '/');
    const compiled = path.replace(/(\/packages\/[^/]+)\/src\//, '$1/dist/');
    return compiled !== path && existsSync(compiled) ? compiled : undefined;
  },
};

function projectsOf(name: string, files: string[]): TestProjectInlineConfiguration[] {
  const isolated = files.filter((file) => NEEDS_OWN_PROCESS.test(readFileSync(join(root, file), 'utf8')));
  const shared = files.filter((file) => !isolated.includes(file));
  // Projects run in the order of their names. The longest files are isolated, and would leave a core idle if they came last.
  return [
    { extends: true, test: { name: `${name}-isolated`, include: isolated } },
    {
      extends: true,
      plugins: [compiledSources],
      test: { name: `${name}-shared`, include: shared, isolate: false },
    },
  ];
}

const all = globSync('{packages/*/test,bench/test,tests}/**/*.test.ts', {
  cwd: root,
  ignore: '**/node_modules',
});
const slow = all.filter((file) => file.endsWith('.slow.test.ts'));
const quick = all.filter((file) => !slow.includes(file));

export default defineConfig({
  test: {
    ...COMMON,
    projects: [...projectsOf('quick', quick), ...projectsOf('slow', slow)],
  },
});
