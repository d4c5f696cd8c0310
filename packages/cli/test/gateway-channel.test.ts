// A process manager such as PM2 opens an IPC channel to the gateway, but never responds on it.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const MAIN = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

test('gateway: under a process manager, it immediately returns an empty list of node processes', async () => {
  const args = ['gateway', '--listen', '127.0.0.1:0', '--peer', 'node1=http://127.0.0.1:1'];
  const gateway = fork(MAIN, args, { silent: true });
  try {
    const [line] = await once(gateway.stdout ?? gateway, 'data');
    const url = /http:\S+/.exec(String(line))?.[0];
    const response = await fetch(`${url}/trpc/processes.list`, { signal: AbortSignal.timeout(5000) });
    expect(await response.json()).toMatchObject({ result: { data: { processes: [] } } });
  } finally {
    gateway.kill('SIGKILL');
  }
});
