// The pino transport against real nodes, over a link that loses responses.
import { readdirSync } from 'node:fs';
import { MendlogError } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodePool } from '../src/connections/pick-and-pool-nodes.ts';
import pinoTransport from '../src/pino/index.ts';
import { WriteBatcher } from '../src/writes/write-batcher.ts';

const LINES = ['"a"', '"b"', '"c"'];

/** The nodes execute the first `count` writes and settlements, but the client sees a lost connection. */
function loseResponses(count: number): { lost: number } {
  const { pick } = NodePool.prototype;
  const state = { lost: 0 };
  const spy = vi.spyOn(NodePool.prototype, 'pick').mockImplementation(function (this: NodePool, partition) {
    const connection = pick.call(this, partition);
    if (state.lost === count) return connection;
    const lossy = (name: 'write' | 'settle') => ({
      async mutate(input: never) {
        const response = await connection.call.batches[name].mutate(input);
        if (state.lost === count) return response;
        state.lost++;
        throw new MendlogError('CONNECTION_LOST', 'the response was lost');
      },
    });
    const call = { batches: { write: lossy('write'), settle: lossy('settle') } };
    return { url: connection.url, isOpen: true, isResponsive: true, call } as never;
  });
  onTestFinished(() => spy.mockRestore());
  return state;
}

/** Resolves once the transport has flushed the lines and closed. */
async function log(options: Parameters<typeof pinoTransport>[0], lines = LINES): Promise<void> {
  const transport = pinoTransport(options);
  await new Promise((resolve) => transport.on('close', resolve).end(`${lines.join('\n')}\n`));
}

/** Runs a program whose last line is never sent, and which gets no response. Resolves to the results of the other lines. */
async function logUnanswered(options: Parameters<typeof pinoTransport>[0]): Promise<unknown[]> {
  const { write } = WriteBatcher.prototype;
  const stored: Promise<unknown>[] = [];
  const spy = vi.spyOn(WriteBatcher.prototype, 'write').mockImplementation(function (
    this: WriteBatcher,
    ...parameters
  ) {
    if (stored.length < 2) stored.push(write.apply(this, parameters));
    return new Promise(() => {});
  });
  await log({ ...options, flushTimeoutMs: 2000 });
  spy.mockRestore();
  return await Promise.all(stored);
}

test('pino transport: each line is stored once, although more responses are lost than append() tolerates (I9)', async () => {
  await using cluster = await BareCluster.start(3);
  const link = loseResponses(5);
  await log({ nodes: Object.values(cluster.urls), flushTimeoutMs: 8000 });
  expect(link.lost).toBe(5);
  expect(await cluster.contents('logs', 'ALL')).toEqual(['a', 'b', 'c']);
});

test('pino transport: at ONE, a retry succeeds on the last replica', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('logs').append('first', { consistency: 'ALL' });
  await cluster.stop('n2');
  await cluster.stop('n3');
  const link = loseResponses(1);
  await log({ nodes: [cluster.urlOf('n1')], consistency: 'ONE' });
  const page = await (await fetch(`${cluster.urlOf('n1')}/api/scan/logs?consistency=ONE`)).json();
  expect(link.lost).toBe(1);
  expect(page.records).toMatchObject(['"first"', ...LINES].map((message) => ({ message })));
  // The retry has replaced the first attempt, which began at the id 2. How many lines that had depends on the timing.
  expect(page.records[1].id).toBeGreaterThan(2);
});

test('pino transport: a line whose outcome was unknown at the exit keeps its record', async () => {
  await using cluster = await BareCluster.start(3);
  using folder = temporaryFolder();
  const options = { nodes: Object.values(cluster.urls), stateDir: folder.path };
  const stored = await logUnanswered(options);
  expect(stored).toMatchObject([{ id: 1 }, { id: 2 }]);

  await Promise.all([log(options, ['"d"']), log({ ...options, partition: 'other' }, ['"e"'])]);
  expect(await cluster.contents('logs', 'ALL')).toEqual(['a', 'b', 'c', 'd']);
  expect(await cluster.contents('other', 'ALL')).toEqual(['e']);
  expect(await cluster.client('n1').partition('logs').read(1)).toMatchObject({ value: 'a' });
  expect(readdirSync(folder.path, { recursive: true })).toHaveLength(1);
});

test('pino transport: lines wait for their cluster and token', async () => {
  await using cluster = await BareCluster.start(3);
  using folder = temporaryFolder();
  const [nodes, stateDir] = [Object.values(cluster.urls), folder.path];
  const spy = vi.spyOn(WriteBatcher.prototype, 'write').mockReturnValue(new Promise(() => {}));
  await log({ nodes, stateDir, token: `mendlog_${'a'.repeat(12)}_hidden`, flushTimeoutMs: 1 });
  await log({ nodes: nodes.slice(2), stateDir, flushTimeoutMs: 1 });
  await log({ nodes: nodes.slice(0, 1), stateDir, flushTimeoutMs: 1 }, ['"earlier"']);
  spy.mockRestore();
  await log({ nodes: nodes.slice(0, 2), stateDir }, ['"own"']);
  expect(await cluster.contents('logs', 'ALL')).toEqual(['earlier', 'own']);
  expect(readdirSync(stateDir, { recursive: true })).toHaveLength(3);
});

test("pino transport: a new token sends the lines of the one it replaces, once, but not another tenant's", async () => {
  await using cluster = await BareCluster.start(3);
  using folder = temporaryFolder();
  const admin = cluster.client('n1');
  const start = async (prefix?: string) => {
    const { token, id } = await admin.createToken('app', { append: ['*'], ...(prefix && { prefix }) });
    return { id, options: { nodes: Object.values(cluster.urls), stateDir: folder.path, token } };
  };
  const old = await start('shop.');
  const stored = await logUnanswered(old.options);
  expect(stored).toHaveLength(2);
  await admin.revokeToken(old.id);

  for (const prefix of ['bank.', undefined]) await log((await start(prefix)).options, ['"own"']);
  await log((await start('shop.')).options, ['"d"']);
  expect(await cluster.contents('shop.logs', 'ALL')).toEqual(['a', 'b', 'c', 'd']);
  for (const name of ['bank.logs', 'logs']) expect(await cluster.contents(name, 'ALL')).toEqual(['own']);
  expect(readdirSync(folder.path, { recursive: true })).toHaveLength(1);
});
