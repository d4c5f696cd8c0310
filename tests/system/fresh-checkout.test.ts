// A new user's first commands, in a checkout that has nothing installed. Needs zsh and NODE_VERSIONS.

import { docBlocks } from '@mendlog/test-support/doc-blocks';
import { expect, test } from 'vitest';
import { PNPM, Project } from './support/project.js';

const INSTALLS = 'Installing the dependencies';
const BUILDS = 'Building the packages';
const onNode = (version: string): string => `PATH="$NODE_VERSIONS/${version}/bin:$PATH"`;

test("fresh checkout: the README's first block, pasted into zsh, heals and passes the quick tests (node=24)", async () => {
  using checkout = new Project('24');
  await checkout.copySources();
  expect(await checkout.run('node --version')).toMatch(/^v24\./);
  const [block] = docBlocks('../README.md', 'sh');
  const printed = await checkout.run(
    `env -u TMPDIR -u NODE_ENV zsh --no-rcs --interactive --err-exit <<'END'\n{\n${block}}\nEND`,
  );
  expect(printed).toContain(': 0 missing, 0 altered');
  expect(printed).toMatch(/^\d{4,} passed, 0 failed$/m);
}, 1_200_000);

test('fresh checkout: pnpm installs and builds once, and only another Node.js installs again', async () => {
  using checkout = new Project('22');
  await checkout.copySources();
  expect(await checkout.run(`! ${onNode('22.11')} ${PNPM} install 2>&1`)).toContain('and this is 22.11.');

  const first = await checkout.run(
    `exec 2>&1; ${PNPM} install && ${PNPM} test tests/tiers.test.ts && npm run build`,
  );
  expect(first).not.toContain(INSTALLS);
  expect(first.split(BUILDS)).toHaveLength(2);

  // An application can link the built checkout on any Node.js that runs it, and leaves it as it is.
  for (const version of ['22.11', '24']) {
    using app = new Project(version);
    const printed = await app.run(`
      npm install --foreground-scripts '${checkout.path}' 2>&1
      node --eval "import('mendlog').then((m) => m.createNode({ dataDir: 'data' })).then((node) => node.close())"`);
    expect(printed).not.toContain(INSTALLS);
  }

  const upgraded = await checkout.run(`${onNode('24')} npm run build 2>&1`);
  expect(upgraded).toContain(INSTALLS);
  expect(upgraded).not.toContain(BUILDS);
}, 600_000);
