// The test cluster under `node --test`: the test process exits by itself, so the cluster has left no handle open.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

test('node:test: a test file that starts a cluster passes, and its process exits', async () => {
  const file = fileURLToPath(new URL('fixtures/cluster.mjs', import.meta.url));
  const child = spawn(process.execPath, ['--test', file], { timeout: 50_000, killSignal: 'SIGKILL' });
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
  const [status] = await once(child, 'close');
  expect(status, said).toBe(0);
  expect(said).toContain('pass 1');
});
