// A node and its client keep using real timers when the application's tests install fake ones in the same process.
import { mock } from 'node:test';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, expect, test, vi } from 'vitest';

const NOW = new Date('2031-05-01');

afterEach(() => {
  vi.useRealTimers();
  mock.timers.reset();
});

test.each([
  ['Vitest', () => void vi.useFakeTimers({ now: NOW })],
  [
    'node:test',
    () => mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate', 'Date'], now: NOW }),
  ],
])('fake timers: a node and its client start, work and close (%s)', async (_, fakeTimers) => {
  using folder = temporaryFolder();
  fakeTimers();
  const node = await createNode({ id: 'node1', dataDir: folder.path, listen: '127.0.0.1:0' });
  const client = createClient({ nodes: [node.url] });
  const news = client.partition('news');
  await news.append('one');
  await news.put('key', 'two');
  expect((await news.get('key'))?.value).toBe('two');
  const seen: unknown[] = [];
  for await (const { value, timeMs } of news.tail({ from: 'start' })) {
    expect(new Date(timeMs).getFullYear()).toBe(2031);
    seen.push(value);
    if (seen.length === 2) await news.append('three');
    if (seen.length === 3) break;
  }
  expect(seen).toEqual(['one', 'two', 'three']);
  await news.delete('key');
  expect(await news.get('key')).toBeUndefined();
  await client.close();
  await node.close();
});
