// Closing a node while the handlers of its clients' consumers are running.
import { setImmediate } from 'node:timers/promises';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { createNode } from '../src/index.ts';

test.each(['its client is already closing', 'it writes through another client'])(
  'close: a node lets a handler finish and commit (%s)',
  async (situation) => {
    using folder = temporaryFolder();
    {
      await using node = await createNode({ dataDir: folder.path });
      const client = node.client();
      const writer = situation.includes('another') ? node.client() : client;
      await client.partition('events').append(1);
      const [called, closing] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const ended = client
        .partition('events')
        .consumeEach('hooks', async () => {
          called.resolve();
          await closing.promise;
          for (const step of [1, 2, 3]) await writer.partition('receipts').append(step);
        })
        .catch(({ code }) => code);
      await called.promise;
      const closed = Promise.all([writer === client && client.close(), node.close()]);
      await setImmediate();
      closing.resolve();
      await closed;
      expect(await ended).toBe('CLOSED');
    }
    await using node = await createNode({ dataDir: folder.path });
    const repeated: unknown[] = [];
    const stop = new AbortController();
    await node
      .client()
      .partition('events')
      .consume('hooks', async (records) => repeated.push(...records), {
        signal: stop.signal,
        onCaughtUp: () => stop.abort(),
      });
    expect(repeated).toEqual([]);
  },
);

test('close: a second call does not wait again for a handler that never ends', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  await node.client().partition('events').append(1);
  const client = node.client({ timeoutMs: 1000 });
  const called = Promise.withResolvers<void>();
  client
    .partition('events')
    .consume('hooks', () => new Promise(() => called.resolve()))
    .catch(() => {});
  await called.promise;
  await client.close();
  expect(await Promise.race([client.close(), setImmediate('waiting')])).toBeUndefined();
});
