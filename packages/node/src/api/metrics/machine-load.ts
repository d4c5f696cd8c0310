/** CPU usage, sampled on demand. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

export interface MachineLoad {
  /** CPU cores used since the previous sample; 0.5 is half a core. */
  readonly cores: number;
}

/** Calls within this window reuse the last CPU sample. */
const WINDOW_MS = 4000;

export function machineLoad(nowMs = () => systemRuntime.now()): () => MachineLoad {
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
