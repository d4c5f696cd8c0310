// Settings and secrets as editors, shells and container platforms pass them on.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectOneSentence } from '@mendlog/test-support/account';
import {
  type CommandOptions,
  MAIN,
  mendlog,
  runMendlog,
  startCommand,
  untilPrinted,
} from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';

/** Starts a node, which has made its data folder then, and ends it. */
async function startOnce(args: readonly string[], options: CommandOptions): Promise<void> {
  await using node = mendlog(['serve', '--listen', '127.0.0.1:0', ...args], options);
  await untilPrinted(node, 'listens on');
  node.kill('SIGTERM');
  await node.ended;
}

describe('settings', () => {
  test('settings: a node starts with the variables that container platforms set for a service named mendlog', async () => {
    using folder = temporaryFolder();
    const env = {
      MENDLOG_SERVICE_HOST: '10.0.0.11',
      MENDLOG_SERVICE_PORT: '8081',
      MENDLOG_PORT: 'tcp://10.0.0.11:8081',
      MENDLOG_PORT_8081_TCP: 'tcp://10.0.0.11:8081',
      MENDLOG_PORT_8081_TCP_ADDR: '10.0.0.11',
      MENDLOG_PORT_8081_TCP_PROTO: 'tcp',
    };
    await startOnce(['--id', 'n1', '--data', 'data'], { cwd: folder.path, env });
  });

  test('settings: a UTF-16 configuration file is decoded, and ~ expands to the home directory', async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    const home = join(cwd, 'home');
    mkdirSync(home);
    const content = JSON.stringify({ id: 'n1', dataDir: '~/data' });
    writeFileSync(join(cwd, 'mendlog.json'), Buffer.from(`\ufeff${content}\r\n`, 'utf16le'));
    await startOnce([], { cwd, env: { HOME: home } });
    expect(readdirSync(home)).toEqual(['data']);
    // What an earlier version has put into a folder named ~ is found there.
    mkdirSync(join(cwd, '~/data'), { recursive: true });
    await startOnce([], { cwd, env: { HOME: home } });
    expect(readdirSync(join(cwd, '~/data'))).toContain('meta.json');
  });

  test('settings: a file in another encoding is reported with the offending line', async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    writeFileSync(join(cwd, 'mendlog.json'), Buffer.from('{\n"dataDir": "Donn\u00e9es"}', 'latin1'));
    expectOneSentence(
      await runMendlog(['serve'], { cwd }),
      'cannot read the configuration mendlog.json: line 2 is not UTF-8: save it with that encoding',
    );
  });
});

describe('secrets', () => {
  test('secrets: a binary secret works from a file or an environment variable, and a different secret is rejected', async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    for (const byte of [0x80, 0x81]) writeFileSync(join(cwd, `secret-${byte}`), Buffer.alloc(32, byte));
    await startOnce(['--id', 'n1', '--data', 'data', '--secret-file', 'secret-128'], { cwd });
    // Only a shell puts bytes into a variable that are no text.
    const checkWith = async (secret: string) => {
      const script = `MENDLOG_CLUSTER_SECRET="$(cat ${secret})" exec "$0" "$1" check --data data`;
      await using check = startCommand('sh', ['-c', script, process.execPath, MAIN], { cwd });
      return await check.ended;
    };
    expect((await checkWith('secret-128')).status).toBe(0);
    expectOneSentence(await checkWith('secret-129'), /was written under another cluster secret/);
  });
});
