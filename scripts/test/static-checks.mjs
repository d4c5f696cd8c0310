// The checks of `npm run check`, which run no test.
import { script, tool } from './run.mjs';

export const STATIC_CHECKS = [
  {
    name: 'lint and format',
    args: [tool('@biomejs/biome/bin/biome'), 'ci', '--error-on-warnings', '--colors=off', '.'],
  },
  { name: 'rules about sources', args: [script('check-source.mjs')] },
  { name: 'links and files that pages name', args: [script('check-links.mjs')] },
  { name: 'commands that readers paste', args: [script('check-commands.mjs')] },
  { name: 'generated reference pages', args: [script('write-reference.mjs'), '--check'] },
  {
    name: 'types of the tests',
    args: [tool('@typescript/native/bin/tsc'), '-p', 'tests/tsconfig.test.json'],
  },
  { name: 'types of the console', args: [tool('@typescript/native/bin/tsc'), '-p', 'packages/console'] },
  { name: 'the console that nodes serve', args: [script('check-console.mjs')] },
  {
    name: 'import direction and cycles',
    args: [
      tool('dependency-cruiser/bin/dependency-cruiser.mjs'),
      ...['--config', script('dependency-cruiser.cjs')],
      ...['packages', 'bench', 'examples', 'tests', 'scripts'],
      ...['crates/merkle/vectors', 'crates/fuzz/make-corpus.mjs'],
    ],
  },
  {
    name: 'unused files, exports and dependencies',
    args: [
      tool('knip/bin/knip.js'),
      '--config',
      script('knip.json'),
      '--no-progress',
      '--treat-config-hints-as-errors',
    ],
  },
];
