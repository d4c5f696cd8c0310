// Fake timers for tests of code that uses `systemRuntime`, which captures the real timers when it loads.
import { vi } from 'vitest';
import type { systemRuntime } from '../../packages/transport/src/system-runtime.ts';

type Config = Parameters<typeof vi.useFakeTimers>[0];

/** Takes the module as the tested code imports it: source and built package are separate instances. */
export function fakeTimersOf(used: typeof systemRuntime) {
  const real = { ...used };
  return {
    /** As `vi.useFakeTimers`. */
    useFakeTimers(config?: Config): void {
      vi.useFakeTimers(config);
      const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, performance } = globalThis;
      Object.assign(used, {
        setTimeout,
        clearTimeout,
        setInterval,
        clearInterval,
        setImmediate,
        now: () => performance.now(),
      });
    },
    useRealTimers(): void {
      vi.useRealTimers();
      Object.assign(used, real);
    },
  };
}
