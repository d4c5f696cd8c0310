// examples/audit-service as three processes. scripts/check-packed.mjs also runs this against the packed package.
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const { AUDIT_SERVICE = resolve(import.meta.dirname, '../../examples/audit-service/src') } = process.env;
const PATIENTLY = { timeout: 30_000 };
const EVENTS = 90;

test('audit service: each event is stored once, although a replica is killed under requests', async () => {
  using folder = temporaryFolder();
  const port = await freeBasePort();
  await using service = startCommand(process.execPath, [join(AUDIT_SERVICE, 'start.ts')], {
    env: { PORT: String(port), DATA_DIR: folder.path },
  });
  await expect.poll(() => service.stdout + service.stderr, PATIENTLY).toMatch(/( serves .*){3}/s);

  let survivor = 0;
  function call(
    user: string,
    path: string,
    { replica = survivor, ...init }: RequestInit & { replica?: number } = {},
  ) {
    const password = readFileSync(join(folder.path, `${user}.secret`), 'utf8');
    const headers = { ...init.headers, authorization: `Basic ${btoa(`${user}:${password}`)}` };
    return fetch(`http://127.0.0.1:${port + (replica % 3)}${path}`, { ...init, headers });
  }
  const read = async (user: string, path: string) => (await call(user, path)).json();
  const post = (key: number, { user = 'ann', target = `invoice ${key}`, replica = survivor } = {}) =>
    call(user, '/events', {
      replica,
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': String(key) },
      body: JSON.stringify({ action: 'read', target }),
    });
  /** Retries on the next replica, as a load balancer would. */
  async function record(key: number, first: number): Promise<string> {
    let replica = first;
    let version = '';
    const attempt = async () => {
      const response = await post(key, { replica: replica++ });
      ({ version } = await response.json());
      return response.status;
    };
    await expect.poll(attempt, PATIENTLY).toBe(201);
    return version;
  }

  const [coordinator] = (await read('admin', '/logs/api/partitions/audit')).primaries;
  const pid = Number(new RegExp(`${coordinator} .pid (\\d+)`).exec(service.stdout)?.[1]);
  survivor = coordinator === 'node1' ? 1 : 0;
  const versions: string[] = [];
  let next = 0;
  const sender = async () => {
    for (let key = next++; key < EVENTS; key = next++) {
      if (key === EVENTS / 3) process.kill(pid, 'SIGKILL');
      const [version, repeated] = await Promise.all([record(key, key), record(key, key + 1)]);
      expect(repeated).toBe(version);
      versions.push(version);
    }
  };
  await Promise.all(Array.from({ length: 8 }, sender));
  const { records } = await read('admin', '/logs/api/scan/audit?limit=1000');
  expect(records.map(({ version }: { version: string }) => version).sort()).toEqual(versions.sort());

  expect((await post(0, { target: 'another' })).status).toBe(409);
  expect(await (await post(EVENTS, { target: '' })).text()).toContain('target');
  expect((await post(0, { user: 'admin' })).status).toBe(201);
  expect((await read('ann', '/events?text=invoice')).rows).toHaveLength(EVENTS);
  expect((await read('ann', '/events?text=x OR *')).rows).toEqual([]);
  await expect
    .poll(() => read('admin', '/events/last'), PATIENTLY)
    .toMatchObject({ event: { target: 'invoice 0' } });
  await expect
    .poll(
      async () => (await read('admin', '/logs/api/query?partition=service-logs&q=completed')).rows,
      PATIENTLY,
    )
    .not.toHaveLength(0);

  const page = { headers: { accept: 'text/html' } };
  expect((await call('admin', '/login', page)).status).toBe(200);
  expect((await call('ann', '/logs/', page)).status).toBe(401);
  expect((await call('admin', '/logs/api/partitions/audit', { method: 'DELETE' })).status).toBe(403);
  expect((await call('ann', '/readyz')).status).toBe(200);

  const tail = await call('admin', '/logs/trpc/records.tail?input={"partitionId":"audit"}');
  service.kill('SIGTERM');
  await Promise.allSettled([tail.text()]);
  const { stdout, stderr } = await service.ended;
  expect(stdout.match(/stopped .status 0/g), stderr).toHaveLength(2);
  expect(stderr).not.toMatch(/unknown[^"\n]*nothing was written/);
});
