// Installs `mendlog` into an empty project with npm and pnpm, with the oldest and newest allowed dependencies.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { shownBy } from '@mendlog/test-support/dev';
import { freeBasePort } from '@mendlog/test-support/ports';
import { chromium } from 'playwright-core';
import { build } from 'vite';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PNPM, Project, ROOT } from './support/project.ts';

const require = createRequire(import.meta.url);
const RANGES: Record<string, string> = require('../../package.json').dependencies;
const OLDEST = Object.entries(RANGES).map(([name, range]) => `${name}@${range.replace('^', '')}`);
const COMPILER = 'typescript@7.1.2';

const packed = new Project();
let tarball: string;

beforeAll(async () => {
  tarball = await packed.run(`node '${ROOT}/scripts/pack.mjs' --no-native`);
});
afterAll(() => packed[Symbol.dispose]());

async function expectProgramsToRun(project: Project, node: string): Promise<void> {
  expect(await project.run('node --version'), 'of NODE_VERSIONS, which npm run test:all sets').toContain(
    `v${node}.`,
  );
  await project.run(`
    cp '${ROOT}'/scripts/packed-app/{app.ts,common.cjs} .
    node_modules/.bin/tsc --init
    node_modules/.bin/tsc --strict --skipLibCheck false
    node app.js
    node common.cjs`);
}

async function expectToHeal(project: Project): Promise<void> {
  const story = await project.run(`npx --no mendlog demo --exit --base-port ${await freeBasePort()}`);
  expect(story).toContain(': 0 missing, 0 altered');
}

test('installed: no Mendlog package is requested from a registry (tarball, checkout, git)', async () => {
  expect(await packed.run(`tar -xzOf '${tarball}' package/package.json`)).not.toContain('@mendlog/');
  expect(packed.read(`${ROOT}/package.json`)).not.toContain('@mendlog/');
});

test('installed: works with the oldest supported dependencies, shared with an app (npm, tarball, node=26)', async () => {
  using project = new Project('26');
  await project.run(`npm install --prefer-offline '${tarball}' ${COMPILER} ${OLDEST.join(' ')}`);
  expect(await project.run('ls node_modules/mendlog')).not.toContain('node_modules');
  await expectProgramsToRun(project, '26');
  await expectToHeal(project);
});

test('installed: works with the newest dependencies (pnpm, tarball, node=26)', async () => {
  using project = new Project('26');
  await project.run(`${PNPM} add --ignore-scripts '${tarball}' ${COMPILER}`);
  await expectProgramsToRun(project, '26');
  await expectToHeal(project);
});

test.each([
  ['npm', 'npm'],
  ['pnpm', PNPM],
])('installed: works as a linked package (%s, checkout, node=26)', async (_, manager) => {
  using project = new Project('26');
  await project.run(`${manager} add --prefer-offline '${ROOT}' ${COMPILER}`);
  await expectProgramsToRun(project, '26');
  await project.run('npx --no -- mendlog --version');
});

test.each(['11.0.0', '11.4.0', '11.8.0', '11'])(
  "installed: AppRouter works with an application's own tRPC (trpc=%s)",
  async (version) => {
    using project = new Project();
    const printed = await project.run(`
      npm install --prefer-offline '${tarball}' ${COMPILER} zod@4 @types/ws @trpc/{client,server}@${version}
      cp '${ROOT}'/examples/{test/trpc-types.test-d,src/trpc-clients,src/own-router}.ts .
      node_modules/.bin/tsc --strict --skipLibCheck --declaration --module nodenext *.ts
      node own-router.js`);
    expect(printed).toContain('tea');
  },
);

test('installed: records that an app writes can be read in a shell and followed in a browser (npm, tarball, node=26)', async () => {
  using project = new Project('26');
  await project.run(`npm install --prefer-offline '${tarball}'`);
  const basePort = await freeBasePort();
  await using dev = project.start(`npx --no mendlog dev --base-port ${basePort}`);
  const { token, program, shell } = await shownBy(dev);
  project.write('notes.mjs', program);
  expect(await project.run('node notes.mjs')).toBe('1 hello');
  expect(await project.run(shell)).toMatch(/\t"hello"\n\{"partitionId":"notes".*hello/);

  project.write(
    'page.js',
    `import { createClient } from 'mendlog/client';
    const notes = createClient({ token: '${token}' }).partition('notes');
    window.begun = new Promise((onBegin) => { window.followed = notes.tail({ onBegin }).next(); });`,
  );
  const lib = { entry: join(project.path, 'page.js'), name: 'page', fileName: 'page' };
  await build({
    root: project.path,
    logLevel: 'error',
    configFile: false,
    build: { lib: { ...lib, formats: ['iife'] } },
  });
  await using browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--headless', '--disable-gpu'],
  });
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${basePort}`);
  await page.evaluate(project.read('dist/page.iife.js'));
  await page.evaluate('window.begun');
  await project.run(`${shell}; echo milk | npx --no mendlog append notes`);
  expect(await page.evaluate('window.followed')).toMatchObject({ value: { value: 'milk' } });
  dev.killGroup('SIGINT');
  await dev.ended;
});

test('installed: the CLI, a node mounted in a server, and a test cluster work (npm, tarball)', async () => {
  using project = new Project();
  const printed = await project.run(`
    npm install --prefer-offline '${tarball}'
    export INSTALLED_PACKAGE=$PWD/node_modules/mendlog NO_COLOR=1
    cd '${ROOT}' && node_modules/.bin/vitest run --config tests/system/vitest.installed.config.ts`);
  expect(printed).toMatch(/Test Files +3 passed/);
}, 600_000);
