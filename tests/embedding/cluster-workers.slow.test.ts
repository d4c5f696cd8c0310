// Nodes and gateways in workers of node:cluster, which by default share the ports that they listen on.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createNode } from '@mendlog/node';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const PROGRAM = fileURLToPath(new URL('../support/cluster-workers.mjs', import.meta.url));

async function startWorkers(...options: readonly object[]): Promise<string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, JSON.stringify(options)]);
  return JSON.parse(stdout);
}

test('node:cluster: each node needs its own port and directory, and a conflict gives an error with the fix', async () => {
  using folder = temporaryFolder();
  const at = (name: string) => join(folder.path, name);
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const [first, second, named, samePort, sameDirectory] = await startWorkers(
    { dataDir: at('a') },
    { dataDir: at('b') },
    { dataDir: at('c'), listen },
    { dataDir: at('d'), listen },
    { dataDir: at('a') },
  );
  expect([first, second]).toEqual([expect.stringMatching(/^http:/), expect.stringMatching(/^http:/)]);
  expect(first).not.toBe(second);
  expect(named).toBe(`http://${listen}`);
  expect(samePort).toMatch(/^BAD_CONFIG: .*the port is in use; workers of node:cluster .* createClient/);
  expect(sameDirectory).toMatch(/^DATA_DIR_LOCKED: .*workers of node:cluster .* createClient/);
});

test('node:cluster: gateways share a port', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const gateway = { listen: [listen], nodes: { node1: node.url } };
  expect(await startWorkers(gateway, gateway)).toEqual([`http://${listen}`, `http://${listen}`]);
});
