import { createClient } from '@mendlog/client';
import { freePort } from '@mendlog/node/free-ports';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TRAFFIC, Traffic } from '../src/demo/traffic.ts';

test('demo traffic: keeps one batch in flight, and stops at its time limit', async () => {
  const client = createClient({ nodes: [`http://127.0.0.1:${await freePort()}`] });
  await client.close();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const traffic = new Traffic(client, new AbortController().signal);
  const append = vi.spyOn(traffic, 'append').mockReturnValue(new Promise(() => {}));
  traffic.start();
  vi.advanceTimersByTime(TRAFFIC.minutesMax * 60_000);
  expect(traffic.isWriting).toBe(true);
  vi.advanceTimersByTime(1000);
  expect(traffic.isWriting).toBe(false);
  expect(append).toHaveBeenCalledOnce();
});
