/** CPU usage and free disk space, sampled on demand. */
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { freeBytes } from '../storage/system/store-error.js';

export interface MachineLoad {
  /** CPU cores used since the previous sample; 0.5 is half a core. */
  readonly cores: number;
  /** Absent if the node has no data directory. */
  readonly diskFreeBytes?: number;
}

/** Calls within this window reuse the last CPU sample. */
const WINDOW_MS = 4000;

export function machineLoad(
  dataDir: string | undefined,
  nowMs = () => systemRuntime.now(),
): () => MachineLoad {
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
    return { cores, ...diskFree(dataDir) };
  };
}

/** Omits the value if the disk cannot be queried. Disk failures are reported elsewhere. */
function diskFree(dataDir: string | undefined): Pick<MachineLoad, 'diskFreeBytes'> {
  if (dataDir === undefined) return {};
  try {
    return { diskFreeBytes: freeBytes(dataDir) };
  } catch {
    return {};
  }
}
