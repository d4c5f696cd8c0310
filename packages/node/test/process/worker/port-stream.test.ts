// The byte stream between an application's thread and its node's.
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { PortStream, WINDOW_BYTES } from '../../../src/process/worker/port-stream.ts';

function pair(): [PortStream, PortStream] {
  const { port1, port2 } = new MessageChannel();
  return [new PortStream(port1), new PortStream(port2)];
}

test('port stream: a stalled reader blocks the writer, and then gets every byte in order', async () => {
  const [near, far] = pair();
  const chunks = Array.from({ length: 200 }, (_, i) => Buffer.alloc(10_000, i));
  const writing = (async () => {
    for (const chunk of chunks) if (!near.write(chunk)) await once(near, 'drain');
    near.end();
  })();
  await expect.poll(() => far.bytesRead).toBeGreaterThanOrEqual(WINDOW_BYTES);
  // A round trip in the other direction, by which an unchecked writer would have finished.
  far.write('ping');
  await once(near, 'data');
  expect(far.bytesRead).toBeLessThan(2 * WINDOW_BYTES);
  expect(Buffer.concat(await far.toArray()).equals(Buffer.concat(chunks))).toBe(true);
  await writing;
});

test('port stream: destroying one end closes the other, after what was sent and despite a blocked write', async () => {
  const [near, far] = pair();
  far.write(Buffer.alloc(4 * WINDOW_BYTES));
  near.write('last words', () => near.destroy());
  const received: Buffer[] = [];
  await once(
    far.on('data', (chunk) => received.push(chunk)),
    'close',
  );
  expect(Buffer.concat(received).toString()).toBe('last words');
});
