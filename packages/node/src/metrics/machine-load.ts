/** How busy this process keeps its machine, and how much room its disk has, for whoever looks. */
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { freeBytes } from '../storage/lmdb/store-error.js';

export interface MachineLoad {
  /** Processor cores in use, 0.5 for half of one, since somebody looked some seconds ago. */
  readonly cores: number;
  /** Where the node has a folder of its own. */
  readonly diskFreeBytes?: number;
}

/** Looks that follow each other closely get the same answer. */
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

/** A disk that cannot be asked is told elsewhere: here its bytes are left out. */
function diskFree(dataDir: string | undefined): Pick<MachineLoad, 'diskFreeBytes'> {
  if (dataDir === undefined) return {};
  try {
    return { diskFreeBytes: freeBytes(dataDir) };
  } catch {
    return {};
  }
}
