// `mendlog probe`, the health check of the image.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@mendlog/node/free-ports';
import { mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { serverFlagsIn } from '../../packages/cli/src/server/probe.ts';

const ENV = {
  MENDLOG_ID: 'n1',
  MENDLOG_ACCESS: 'tokens',
  MENDLOG_CLUSTER_SECRET: 'the secret of this test cluster',
};

test.each([
  ['[::]', 'variable'],
  ['0.0.0.0', 'file'],
  ['[::1]', 'file'],
  ['localhost', 'variable'],
])('probe: passes while a node on %s runs (set by a %s)', async (host, source) => {
  using folder = temporaryFolder();
  const listen = `${host}:${await freePort()}`;
  if (source === 'file') writeFileSync(join(folder.path, 'mendlog.json'), JSON.stringify({ listen }));
  const options = {
    cwd: folder.path,
    env: { ...ENV, ...(source === 'variable' && { MENDLOG_LISTEN: listen }) },
  };
  {
    await using node = mendlog(['serve', '--data', 'data'], options);
    await untilPrinted(node, ' listens on ');
    expect(await runMendlog(['probe'], options)).toMatchObject({ status: 0, stdout: 'ok\n' });
  }
  expect(await runMendlog(['probe'], options)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`cannot reach ${listen}/livez`),
  });
});

test('probe: a node without a majority is alive but not ready, and fails once it is frozen', async () => {
  using folder = temporaryFolder();
  const [listen, absent] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const env = { ...ENV, MENDLOG_PEERS: `n1=http://${listen},n2=http://${absent}` };
  await using node = mendlog(['serve', '--data', folder.path, '--listen', listen], { env });
  await untilPrinted(node, ' listens on ');
  const probe = (...flags: string[]) => runMendlog(['probe', '--listen', listen, ...flags]);
  expect(await probe()).toMatchObject({ status: 0 });
  expect(await probe('--ready')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('503: no majority'),
  });
  node.kill('SIGSTOP');
  expect(await probe()).toMatchObject({ status: 1, stderr: expect.stringContaining('no response in') });
});

test.each([
  ['node /bin/mendlog serve --id a --listen [::]:9 --recover', { listen: '[::]:9' }],
  [
    'docker-init -- mendlog gateway --config=/etc/m.json --listen a:1 a:2',
    { listen: 'a:1', config: '/etc/m.json' },
  ],
  ['node /bin/mendlog demo --config m.json', {}],
  ['other serve --listen a:1', {}],
])('probe: finds the flags of the server in "%s"', (command, flags) => {
  expect(serverFlagsIn(command.split(' '))).toEqual(flags);
});
