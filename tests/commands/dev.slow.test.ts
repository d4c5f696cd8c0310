// `mendlog dev`: the sample program that it prints runs, and its data survives a restart.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectNothingRuns, expectOneSentence } from '@mendlog/test-support/account';
import { mendlog, runMendlog, startCommand } from '@mendlog/test-support/command';
import { shownBy } from '@mendlog/test-support/dev';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test } from 'vitest';

const CLIENT = new URL('../../packages/client/src/index.ts', import.meta.url).href;

async function startDev(cwd: string, ...options: string[]) {
  const basePort = await freeBasePort();
  const ports = ['--base-port', `${basePort}`];
  const dev = mendlog(['dev', ...ports, ...options], { cwd });
  onTestFinished(() => dev.killGroup('SIGKILL'));
  const { token, program } = await shownBy(dev);
  const urls = [0, 1, 2, 3].map((i) => `http://127.0.0.1:${basePort + i}`);
  return {
    token,
    ports,
    stdout: dev.stdout,
    statuses: (headers = {}) =>
      Promise.all(urls.map(async (url) => (await fetch(`${url}/api/tokens`, { headers })).status)),
    async expectProgramToPrint(stdout: string) {
      writeFileSync(join(cwd, 'notes.mjs'), program.replace("'mendlog'", `'${CLIENT}'`));
      await using notes = startCommand(process.execPath, ['notes.mjs'], { cwd });
      expect(await notes.ended).toMatchObject({ status: 0, stdout, stderr: '' });
    },
    async stop() {
      dev.killGroup('SIGINT');
      expect(await dev.ended).toMatchObject({ status: 130 });
      await expectNothingRuns(basePort);
    },
  };
}

test('dev: the printed sample program runs, and data and token persist across restarts', async () => {
  using folder = temporaryFolder();
  const inData = (name: string) => join(folder.path, 'mendlog-data', name);
  const open = await startDev(folder.path, '--open');
  expect(open.stdout).toContain('Their data is in mendlog-data, and persists across restarts.');
  expect(open.stdout).not.toContain('mendlog_');
  await open.expectProgramToPrint('1 hello\n');
  await open.stop();

  const closed = await startDev(folder.path);
  expect(closed.stdout).toContain('Their data was loaded from mendlog-data, and persists across restarts.');
  expect(await closed.statuses({ authorization: `Bearer ${closed.token}` })).toEqual([200, 200, 200, 200]);
  expect(await closed.statuses()).toEqual([401, 401, 401, 401]);
  await closed.expectProgramToPrint('1 hello\n2 hello\n');
  await closed.stop();
  for (const name of ['secret', 'token']) expect(statSync(inData(name)).mode & 0o777).toBe(0o600);
  expect(readFileSync(inData('.gitignore'), 'utf8')).toBe('*\n');

  const again = await startDev(folder.path);
  expect(again.token).toBe(closed.token);
  const load = ['load-test', '--seconds', '0.1', ...again.ports];
  expectOneSentence(await runMendlog(load), /needs a token: set MENDLOG_TOKEN/);
  expect(await runMendlog(load, { env: { MENDLOG_TOKEN: again.token } })).toMatchObject({ status: 0 });
  await again.stop();
});

test('dev: --open-if-new is open until a start requires tokens, and never after that', async () => {
  using folder = temporaryFolder();
  const inData = (name: string) => join(folder.path, 'mendlog-data', name);
  for (const [options, status] of [
    [[], 200],
    [[], 200],
    [['--tokens'], 401],
    [['--open'], 200],
    [[], 401],
  ] as const) {
    const dev = await startDev(folder.path, '--open-if-new', ...options);
    expect(await dev.statuses()).toEqual(Array(4).fill(status));
    expect(dev.stdout.includes('the cluster is open')).toBe(status === 200);
    const authorization = `Bearer ${readFileSync(inData('token'), 'utf8').trim()}`;
    expect(await dev.statuses({ authorization })).toEqual([200, 200, 200, 200]);
    await dev.stop();
  }
  expect(readdirSync(inData(''))).toContain('secret');
});

test.each([
  ['an earlier start without it', undefined],
  ['the setting', 'tokens'],
])('dev: --open-if-new yields to %s', async (_, access) => {
  using folder = temporaryFolder();
  if (access === undefined) await (await startDev(folder.path)).stop();
  else writeFileSync(join(folder.path, 'mendlog.json'), JSON.stringify({ access }));
  const dev = await startDev(folder.path, '--open-if-new');
  expect(await dev.statuses()).toEqual([401, 401, 401, 401]);
  await dev.stop();
});

test('dev: a supplied secret is used, and is required on later starts', async () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'mine'), 'a secret that the user has chosen');
  const data = join(folder.path, 'mendlog-data');
  mkdirSync(data);
  writeFileSync(join(data, '.gitignore'), 'theirs');
  const dev = await startDev(folder.path, '--secret-file', 'mine');
  await dev.expectProgramToPrint('1 hello\n');
  await dev.stop();
  rmSync(join(data, 'node1'), { recursive: true });
  const ending = await runMendlog(['dev', ...dev.ports], { cwd: folder.path });
  expectOneSentence(ending, /^tokens need the secret of the data in .* --secret-file, or start with --open/);
  expect(readdirSync(data)).not.toContain('secret');
  expect(readFileSync(join(data, '.gitignore'), 'utf8')).toBe('theirs\n/secret\n/token\n');
});
