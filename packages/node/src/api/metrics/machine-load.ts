/** CPU usage, sampled on demand. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** Calls within this window reuse the last CPU sample. */
const WINDOW_MS = 4000;

/** Returns a reader of the CPU cores used since the previous sample; 0.5 is half a core. */
export function machineLoad(nowMs = () => systemRuntime.now()): () => { readonly cores: number } {
  let sinceMs = nowMs();
  let usage = process.cpuUsage();
  let cores = 0;
  return () => {
    const passedMs = nowMs() - sinceMs;
    if (passedMs >= WINDOW_MS) {
      const { user, system } = process.cpuUsage(usage);
      cores = (user + system) / 1000 / passedMs;
      sinceMs += passedMs;
      usage = process.cpuUsage();
    }
    return { cores };
  };
}
