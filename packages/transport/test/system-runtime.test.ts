import { expect, onTestFinished, test, vi } from 'vitest';
import { systemRuntime } from '../src/system-runtime.ts';

const TIMERS: Record<string, (delayMs: number, fire: () => void) => () => void> = {
  setTimeout(delayMs, fire) {
    const timer = systemRuntime.setTimeout(fire, delayMs);
    return () => systemRuntime.clearTimeout(timer);
  },
  setInterval(delayMs, fire) {
    const timer = systemRuntime.setInterval(fire, delayMs);
    return () => systemRuntime.clearInterval(timer);
  },
  pause(delayMs, fire) {
    const ended = new AbortController();
    void systemRuntime.pause(delayMs, ended.signal).then(fire);
    return () => ended.abort();
  },
};

test.each(Object.entries(TIMERS))('timers: a delay out of range causes no warning (%s)', async (_, start) => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  const far = vi.fn();
  onTestFinished(start(2 ** 40, far));
  await new Promise<void>((resolve) => onTestFinished(start(-5, resolve)));
  expect(far).not.toHaveBeenCalled();
  expect(warnings).not.toHaveBeenCalled();
});
