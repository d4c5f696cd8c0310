// The bounds on one call of a consumer's handler.
import { once } from 'node:events';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { HandlerAttempt } from '../src/consumers/handler-attempt.ts';

test('handler: after a stop, one that hangs is given up after 30 seconds', async () => {
  const [stop, lost] = [new AbortController(), new AbortController()];
  const waits: number[] = [];
  const runtime = {
    ...systemRuntime,
    setTimeout(callback: () => void, ms: number) {
      waits.push(ms);
      return systemRuntime.setTimeout(callback, 0);
    },
  };
  using attempt = new HandlerAttempt(runtime, { signal: stop.signal, lost: lost.signal }, {});
  const running = attempt.run(() => new Promise(() => {}));
  stop.abort();
  expect([attempt.signal.aborted, waits]).toEqual([false, [30_000]]);
  await expect(running).rejects.toThrow('after a stop');
  expect(attempt.signal.aborted).toBe(true);
});

test('handler: one that returns after its signal has aborted has not handled its batch', async () => {
  const lost = new AbortController();
  using attempt = new HandlerAttempt(systemRuntime, { signal: lost.signal, lost: lost.signal }, {});
  const running = attempt.run(() => once(attempt.signal, 'abort'));
  lost.abort();
  await expect(running).rejects.toBe(lost.signal.reason);
});
