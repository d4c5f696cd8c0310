import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import { RejectionDelay } from '../../../src/api/overload/rejection-delay.ts';

test('rejection delay: a burst of rejections is spread over one second and does not delay later ones', async () => {
  using now = vi.spyOn(systemRuntime, 'now').mockReturnValue(0);
  using pause = vi.spyOn(systemRuntime, 'pause').mockResolvedValue();
  const pace = new RejectionDelay();
  await Promise.all(Array.from({ length: 2000 }, () => pace.wait()));
  const waits = pause.mock.calls.map(([ms]) => ms);
  expect(waits.slice(0, 3)).toEqual([100, 110, 120]);
  expect({ longest: Math.max(...waits), waited: waits.length }).toEqual({ longest: 1000, waited: 1024 });
  now.mockReturnValue(1000);
  await pace.wait();
  expect(pause).toHaveBeenLastCalledWith(100);
});
