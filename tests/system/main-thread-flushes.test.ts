// A node never flushes on its main thread, which would freeze it while its disk hangs. A preloaded C library ends the
// node's process at any such flush.
import { execFileSync, spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const COMPILER = 'cc';
const PROGRAM = `
  import { createClient } from '@mendlog/client';
  import { createNode } from '@mendlog/node';
  const options = { id: 'n1', dataDir: process.argv[1], listen: '127.0.0.1:0' };
  const puts = Array.from({ length: 8000 }, (_, i) => [String(i).padEnd(900, '.'), 0]);
  for (const change of [(keys) => keys.putMany(puts), (keys) => keys.drop()]) {
    const node = await createNode(options);
    const client = createClient({ nodes: [node.url], timeoutMs: 30_000 });
    await client.partition('keys').get('in sync');
    process.env.NO_FLUSHES = '1';
    await change(client.partition('keys'));
    await client.close();
    await node.close();
    delete process.env.NO_FLUSHES;
  }
`;

test('hung disk: the first write, checkpoints and a shrink flush in other threads', () => {
  using folder = temporaryFolder();
  const [library, dataDir] = [join(folder.path, 'flushes.so'), join(folder.path, 'data')];
  execFileSync(COMPILER, [
    '-shared',
    '-fPIC',
    '-o',
    library,
    join(import.meta.dirname, 'support/main-thread-flushes.c'),
    '-ldl',
  ]);
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--input-type=module', '--eval', PROGRAM, dataDir],
    {
      cwd: join(import.meta.dirname, '../../packages/cli'),
      env: { ...process.env, LD_PRELOAD: library },
      encoding: 'utf8',
    },
  );
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  expect(statSync(join(dataDir, 'log/data.mdb')).size).toBeLessThan(7e6);
});
