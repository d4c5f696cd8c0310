/** Runs a schedule: starts and ends each fault on time, and counts and logs it. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import { describeFault, type Fault, type FaultKind } from './fault.ts';

export interface FaultRun {
  readonly cluster: Cluster;
  readonly faults: readonly Fault[];
  readonly lengthMs: number;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

const ROLLING_PAUSE_MS = 500;

/**
 * Injects the scheduled faults. When the time is up, resolves to the number of each kind. Rejects if the signal aborts.
 */
export async function runFaults(run: FaultRun): Promise<Map<FaultKind, number>> {
  const { cluster, faults, lengthMs, signal, say } = run;
  const counts = new Map<FaultKind, number>();
  const startedMs = performance.now();
  const until = async (atMs: number) => {
    await delay(Math.max(0, atMs - (performance.now() - startedMs)), undefined, { signal });
  };
  for (const { atMs, fault, begins } of eventsOf(faults)) {
    await until(atMs);
    if (begins) {
      say(`${(atMs / 1000).toFixed(1).padStart(6)} s  ${describeFault(fault)}`);
      await cluster.begin(fault);
      counts.set(fault.kind, (counts.get(fault.kind) ?? 0) + 1);
    } else await cluster.end(fault);
  }
  await until(lengthMs);
  return counts;
}

/** Restarts the nodes one after another, each once all nodes are in sync again. Resolves to the number of restarts. */
export async function runRollingRestart(run: Omit<FaultRun, 'faults'>): Promise<Map<FaultKind, number>> {
  const { cluster, lengthMs, signal, say } = run;
  const startedMs = performance.now();
  let restarts = 0;
  while (performance.now() - startedMs < lengthMs) {
    await delay(ROLLING_PAUSE_MS, undefined, { signal });
    const inSync = await Promise.all(cluster.nodes.map((node) => node.isInSync()));
    const node = cluster.nodes[restarts % cluster.nodes.length];
    if (node === undefined || inSync.includes(false)) continue;
    say(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(6)} s  restart ${node.id}`);
    await node.kill('SIGTERM');
    await node.start();
    restarts++;
  }
  return new Map([['restart', restarts]]);
}

function eventsOf(faults: readonly Fault[]) {
  return faults
    .flatMap((fault) => [
      { atMs: fault.atMs, fault, begins: true },
      { atMs: fault.atMs + fault.forMs, fault, begins: false },
    ])
    .sort((a, b) => a.atMs - b.atMs || Number(a.begins) - Number(b.begins));
}
