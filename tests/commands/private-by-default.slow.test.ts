// The files that commands write are private, and neither a restore nor --keep hands out more access than was asked for.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { statusOf } from '@mendlog/test-support/token-requests';
import { expect, onTestFinished, test } from 'vitest';

const secret = 'a secret for the tests of defaults';

function setUp() {
  const folder = temporaryFolder();
  const umask = process.umask(0o022);
  onTestFinished(() => {
    process.umask(umask);
    folder[Symbol.dispose]();
  });
  const at = (...names: string[]) => join(folder.path, ...names);
  const run = (line: string) =>
    runMendlog(line.split(' '), { cwd: folder.path, env: { MENDLOG_CLUSTER_SECRET: secret } });
  const start = (name: string) => createNode({ dataDir: at(name), secret });
  return { at, run, start };
}

/** The files at or below a path that another user can open. */
function exposed(path: string): string[] {
  const stat = statSync(path);
  if ((stat.mode & 0o077) === 0) return [];
  return stat.isDirectory() ? readdirSync(path).flatMap((name) => exposed(join(path, name))) : [path];
}

test('data directories, backups, restores and exports are private', async () => {
  const { at, run, start } = setUp();
  {
    await using node = await start('data');
    await using client = createClient({ nodes: [node.url], secret });
    await client.partition('cards').put('ann', '4111');
    await node.backup(at('backup'));
    expect(await run(`export --cluster ${node.url} --partition cards --to online`)).toMatchObject({
      status: 0,
    });
  }
  for (const line of ['export --data data --partition cards --to offline', 'restore backup --to restored'])
    expect(await run(line)).toMatchObject({ status: 0 });
  const redirected = openSync(at('redirected'), 'w');
  const main = join(import.meta.dirname, '../../dist/cli/main.js');
  execFileSync(process.execPath, [main, 'export', '--data', at('data'), '--partition', 'cards'], {
    env: { MENDLOG_CLUSTER_SECRET: secret },
    stdio: ['ignore', redirected, 'ignore'],
  });
  closeSync(redirected);
  expect(
    ['data', 'backup', 'redirected', 'online', 'offline', 'restored'].flatMap((name) => exposed(at(name))),
  ).toEqual([]);
});

test.each([false, true])(
  'a readable data directory is closed at a start (other files: %s)',
  async (isShared) => {
    const { at, start } = setUp();
    const other = isShared ? [at('data', 'package.json')] : [];
    mkdirSync(at('data'));
    for (const file of other) writeFileSync(file, '{}');
    for (const _ of ['new', 'reopened']) {
      {
        await using node = await start('data');
        await using client = createClient({ nodes: [node.url], secret });
        await client.partition('cards').put('ann', '4111');
        await client.createToken('reader', { read: ['*'] });
        expect(exposed(at('data')).filter((path) => !path.endsWith('LOCK'))).toEqual(other);
      }
      expect(exposed(at('data'))).toEqual(other);
      expect(statSync(at('data')).mode & 0o777).toBe(isShared ? 0o755 : 0o700);
      for (const name of ['.', ...readdirSync(at('data'), { recursive: true, encoding: 'utf8' })])
        chmodSync(at('data', name), 0o755);
    }
  },
);

test.each(['node', 'cluster'])('the restore of a %s needs a choice about its tokens', async (kind) => {
  const { at, run, start } = setUp();
  await using old = await start('old');
  await using client = createClient({ nodes: [old.url], secret });
  await client.partition('cards').put('ann', '4111');
  const { token } = await client.createToken('former', { read: ['*'] });
  if (kind === 'node') await old.backup(at('backup'));
  else await run(`backup --cluster ${old.url} --to backup`);

  for (const [flag, status] of [
    ['--tokens', 200],
    ['--no-tokens', 401],
  ] as const) {
    const name = `new${flag}`;
    await using empty = kind === 'cluster' ? await start(name) : undefined;
    const restore = `restore backup ${empty ? `--cluster ${empty.url}` : `--to ${name}`}`;
    expect(await run(restore)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('--tokens or --no-tokens'),
    });
    if (empty) expect((await empty.service.partitions({ limit: 1 })).partitions).toEqual([]);
    else expect(existsSync(at(name))).toBe(false);
    expect(await run(`${restore} ${flag}`)).toMatchObject({ status: 0 });
    await using node = empty ?? (await start(name));
    expect(await statusOf(node.url, token)).toBe(status);
    expect((await run(`get cards ann --cluster ${node.url}`)).stdout).toContain('4111');
  }
});

test('token create --keep keeps only the token that was asked for', async () => {
  const { run, start } = setUp();
  await using node = await start('data');
  const keep = (flags: string) => run(`token create --cluster ${node.url} --keep token ${flags}`);
  const created = await keep('--read a* --append a --expires 2d');
  expect(await keep('--append a --read a* --expires 2d')).toMatchObject({
    status: 0,
    stdout: created.stdout,
  });
  for (const [flags, why] of Object.entries({
    '--read a*': 'not asked for (append a)',
    '--read a --append a': 'not asked for (read a*)',
    '--read a* --append a --observe': 'lacks a permission (observe)',
    '--read a* --append a --prefix t.': 'has no prefix',
    '--read a* --append a --expires 1h': 'expires later',
  }))
    expect(await keep(flags)).toMatchObject({ status: 1, stderr: expect.stringContaining(why) });
});
