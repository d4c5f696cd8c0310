import { join } from 'node:path';
import { createNode } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, expect, test, vi } from 'vitest';
import { JsonSockets } from '../../src/api/http/json-sockets.ts';
import { createGateway } from '../../src/process/create-gateway.ts';

const listen = '127.0.0.1:0';
const throwing = (): never => {
  throw new Error('broken');
};

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

test.for(['open', 'tokens'] as const)(
  'failing tasks: a gateway names its own to those who may observe (access: %s)',
  async (access) => {
    vi.stubEnv('STRICT_MENDLOG_TASKS', '0');
    using folder = temporaryFolder();
    const secret = crypto.randomUUID();
    await using node = await createNode({ dataDir: folder.path, listen, secret, access, worker: true });
    await using gateway = await createGateway({
      listen: [listen],
      nodes: { [node.id]: node.url },
      secret,
      access,
      replicationFactor: 1,
    });
    const get = async (path: string) => await (await fetch(gateway.urls[0] + path)).text();
    const until = (status: string) =>
      eventually(
        status,
        () => get('/api/health'),
        (text) => JSON.parse(text).status === status,
      );
    await until('UP');

    const check = vi.spyOn(JsonSockets.prototype, 'closeWhere').mockImplementation(throwing);
    expect((await until('DEGRADED')).includes('"failingGatewayTasks":[{"task":"json-token-check"')).toBe(
      access === 'open',
    );
    expect((await get('/metrics')).includes('mendlog_task_failing{task="json-token-check"} 1')).toBe(
      access === 'open',
    );
    expect(await node.service.metrics()).toContain(
      `mendlog_task_failing{task="storage-maintenance",node="${node.id}"} 0`,
    );
    check.mockRestore();
    await until('UP');
  },
);

test('failing tasks: an error in the periodic progress report of a backup fails only the backup', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: join(folder.path, 'data'), listen });
  const { setInterval } = systemRuntime;
  let isTick = false;
  // This backup is over before its first interval.
  vi.spyOn(systemRuntime, 'setInterval').mockImplementation((tick, delayMs) => {
    queueMicrotask(() => {
      isTick = true;
      tick();
      isTick = false;
    });
    return setInterval(tick, delayMs);
  });
  const onProgress = () => isTick && throwing();
  await expect(node.backup(join(folder.path, 'backup'), { onProgress })).rejects.toThrow('broken');
});
