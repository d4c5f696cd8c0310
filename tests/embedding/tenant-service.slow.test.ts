// Three instances of a service with a partition for each tenant, through a rolling deploy and a crash.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createClient } from '@mendlog/client';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const IDS = ['a', 'b', 'c'];
const TENANTS = 1000;
const BUSY = 100;
/** The longest wait is for 4,000 paced writes, which take 20 seconds even on an idle machine. */
const WRITES_DEADLINE_MS = 240_000;

async function startService(folder: string) {
  const port = await freeBasePort();
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `http://127.0.0.1:${port + i}`]));
  const deliveries = join(folder, 'deliveries');
  const errors = join(folder, 'errors');
  const running = new Map<string, ChildProcess>();
  const start = async (id: string) => {
    const options = {
      id,
      peers,
      deliveries,
      errors,
      dataDir: join(folder, id),
      listen: new URL(peers[id] ?? '').host,
    };
    const child = fork(join(import.meta.dirname, '../support/tenant-app.mjs'), [JSON.stringify(options)], {
      execArgv: [],
    });
    running.set(id, child);
    expect((await Promise.race([once(child, 'message'), once(child, 'exit')]))[0]).toBe('ready');
  };
  const stop = async (id: string, how: 'gracefully' | 'kill') => {
    const child = running.get(id);
    if (child === undefined || child.exitCode !== null) return child?.exitCode;
    running.delete(id);
    if (how === 'kill') child.kill('SIGKILL');
    else child.disconnect();
    return (await once(child, 'exit'))[0];
  };
  for (const file of [deliveries, errors]) writeFileSync(file, '');
  await Promise.all(IDS.map(start));
  return {
    start,
    stop,
    urls: Object.values(peers),
    errors: () => readFileSync(errors, 'utf8'),
    deliveries: () =>
      readFileSync(deliveries, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => {
          const [worker = '', event = '', version] = line.split(' ');
          return { worker, event, version };
        }),
    [Symbol.asyncDispose]: async () => void (await Promise.all(IDS.map((id) => stop(id, 'kill')))),
  };
}

test('1,000 tenants: each event is handled once through a rolling deploy, and at least once through a kill', {
  timeout: 600_000,
}, async () => {
  using folder = temporaryFolder();
  await using service = await startService(folder.path);
  // The instances share two cores with other tests. The producer must not take a starved one for a frozen one.
  await using client = createClient({ nodes: service.urls, suspectAfterMs: 1500 });
  const expected = new Map<number, string[]>();
  let [events, rounds, left] = [0, 0, 0];
  const write = async (tenant: number, count: number) => {
    const values = Array.from({ length: count }, () => `${tenant}/${events++}`);
    await client.partition(`events.${tenant}`).appendAll(values);
    expected.set(tenant, [...(expected.get(tenant) ?? []), ...values]);
  };
  const replaceTenant = async () => {
    expected.delete(BUSY + left);
    const partition = client.partition(`events.${BUSY + left}`);
    // A drop whose node is stopping has an unknown outcome, and its retry may then find no partition.
    await eventually('a drop', async () => {
      await partition.drop().catch(() => {});
      return (await partition.details()) === undefined;
    });
    await write(TENANTS + left++, 5);
  };
  const writeRound = async () => {
    const first = 10 * rounds++;
    await Promise.all(Array.from({ length: 10 }, (_, i) => write((first + i) % BUSY, 1)));
  };
  /** Runs the work under steady writes and changing tenants, then waits until every event is handled. */
  const underLoad = async (work: () => Promise<unknown>) => {
    let isOver = false;
    const repeat = async (step: () => Promise<void>, intervalMs: number) => {
      while (!isOver) await Promise.all([step(), delay(intervalMs)]);
    };
    await Promise.all([
      repeat(writeRound, 50),
      repeat(replaceTenant, 500),
      work().finally(() => {
        isOver = true;
      }),
    ]);
    const missing = async () => {
      await delay(250);
      const handled = new Set(service.deliveries().map(({ event }) => event));
      return [...expected.values()].flat().filter((event) => !handled.has(event));
    };
    await eventually('all events', missing, ({ length }) => length === 0);
  };
  const untilWritten = (count: number, from = events) =>
    eventually('writes', () => events >= from + count, Boolean, WRITES_DEADLINE_MS);

  for (let first = 0; first < TENANTS; first += BUSY)
    await Promise.all(Array.from({ length: BUSY }, (_, i) => write(first + i, 20)));
  await underLoad(async () => {
    for (const id of IDS) {
      await untilWritten(400);
      expect(await service.stop(id, 'gracefully')).toBe(0);
      await service.start(id);
    }
  });
  const deployed = service.deliveries().length;
  await underLoad(() => untilWritten(4000));
  const byEvent = new Map<string, object[]>();
  for (const one of service.deliveries()) byEvent.set(one.event, [...(byEvent.get(one.event) ?? []), one]);
  const repeated = [...byEvent.values()].filter(({ length }) => length > 1);
  expect(repeated, service.errors()).toEqual([]);
  const later = service.deliveries().slice(deployed);
  for (const id of IDS)
    expect(later.filter(({ worker }) => worker === id).length / later.length).toBeGreaterThan(0.2);

  await underLoad(async () => {
    await untilWritten(400);
    await service.stop('a', 'kill');
    await untilWritten(400);
    await service.start('a');
  });
  expect(left).toBeGreaterThan(10);
});
