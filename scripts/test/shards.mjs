// What each shard installs and does. tests/tiers.ts assigns the test files.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { root, script } from './run.mjs';

/** With an addon that is forced, its absence is a failure and not a fall back to WebAssembly. */
const NATIVE_TESTS = {
  env: { MENDLOG_KERNEL: 'native' },
  args: ['packages/merkle/test', 'packages/query/test', 'packages/node/test/cluster.test.ts'],
};

const hasCommand = (program, ...args) => spawnSync(program, args, { stdio: 'ignore' }).status === 0;
const onlyTests = async (run, tests) => await run.tests(tests);

export const SHARDS = {
  simulation: { tools: [], steps: onlyTests },
  storage: {
    tools: ['cc', 'rust'],
    async steps(run, tests) {
      await run.tests(tests);
      await withNativeAddon(run, () => run.tests({ ...NATIVE_TESTS, seed: tests.seed }));
      await run.command('Rust tests', [
        'env',
        `MENDLOG_TEST_SEED=${tests.seed}`,
        'bash',
        script('rust.sh'),
        'test',
      ]);
      await run.command('fuzzers, 10 s each', ['bash', script('rust.sh'), 'fuzz', '10', `${tests.seed}`]);
      if (hasCommand('cargo', '+nightly', 'miri', '--version'))
        await run.command('miri', ['bash', script('rust.sh'), 'miri']);
      else console.log('miri: not run, since there is no nightly Rust that has it');
    },
  },
  cluster: { tools: ['cc'], steps: onlyTests },
  network: { tools: ['network'], steps: onlyTests },
  commands: {
    tools: ['curl', 'ps', 'zsh'].filter((name) => !hasCommand('sh', '-c', `command -v ${name}`)),
    async steps(run, tests) {
      await run.tests(tests);
      await run.sideBySide([{ name: 'documentation samples', args: [script('check-docs.mjs')] }]);
    },
  },
  checkout: { tools: ['zsh', 'node-versions'], steps: onlyTests },
  packaging: {
    tools: ['cc', 'rust', 'chromium', 'containers', 'prometheus', 'python', 'conda', 'node-versions'],
    async steps(run, tests) {
      const name = 'packed packages in an empty project, built by npm from git';
      await run.sideBySide([
        { name, args: [script('check-packed.mjs'), '--git'] },
        { name: 'examples against the packed package', args: [script('check-packed.mjs'), '--examples'] },
      ]);
      await withNativeAddon(run, () => run.tests(tests));
    },
  },
  integrations: {
    tools: [
      'chromium',
      'curl',
      'prometheus',
      'java',
      'nginx',
      'senders',
      'collector',
      'go',
      'python',
      'conda',
    ],
    steps: onlyTests,
  },
};

/** Nodes use the addon while it exists, so it is removed again unless it was there before. */
async function withNativeAddon(run, steps) {
  const folder = path.join(root, 'packages/merkle/native');
  const existed = fs.existsSync(folder);
  try {
    if (await run.command('native addon', ['bash', script('rust.sh'), 'native'])) await steps();
  } finally {
    if (!existed) fs.rmSync(folder, { recursive: true, force: true });
  }
}
