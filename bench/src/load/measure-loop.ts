/** Measures a closed or open loop: a warm-up, then windows of throughput and CPU use. */
import { setTimeout as delay } from 'node:timers/promises';
import { machineSeconds, processSeconds } from '../cluster/process-usage.ts';
import type { Run } from '../harness/run.ts';
import { formatCell, NOTHING_MEASURED } from '../harness/table.ts';
import type { Loop } from './loop.ts';
import { type TimeSlot, untilWindowMs, windowsInSlots } from './time-slots.ts';
import {
  type Reading,
  statisticsOf,
  type Window,
  type WindowStatistics,
  windowBetween,
  windowsOf,
} from './windows.ts';

export interface LoopResult {
  readonly records: number;
  readonly recordsPerSecond: WindowStatistics;
  readonly latencyMs: { readonly p50: number; readonly p99: number; readonly p999: number };
  readonly errors: Readonly<Record<string, number>>;
  readonly windows: readonly Window[];
}

export interface LoopContext {
  readonly name: string;
  readonly seconds: number;
  /** In seconds. */
  readonly warmUp: number;
  /** The time slot in which windows are measured. */
  readonly slot: TimeSlot | undefined;
  /** Process IDs by node ID. */
  readonly pids: Readonly<Record<string, number>>;
  readonly run: Run;
}

/** Calls `probe` after the warm-up and after the last window. The loop has ended when this resolves or rejects. */
export async function measureLoop<Probed>(
  loop: Loop,
  context: LoopContext,
  probe: () => Promise<Probed>,
): Promise<{ result: LoopResult; afterWarmUp: Probed; atEnd: Probed }> {
  const { signal } = context.run;
  const running = loop.run();
  const windows: Window[] = [];
  const read = (): Reading => ({
    atMs: performance.now(),
    records: loop.latencies.count,
    cpuSeconds: { client: clientSeconds(loop), ...nodeSeconds(context.pids) },
    machineSeconds: machineSeconds(),
  });
  try {
    await delay(context.warmUp * 1000, undefined, { signal });
    const afterWarmUp = await probe();
    loop.forget();
    const { slot } = context;
    const { count, seconds } =
      slot === undefined ? windowsOf(context.seconds) : windowsInSlots(context.seconds);
    for (let before = read(); windows.length < count;) {
      if (slot !== undefined) {
        await delay(untilWindowMs(slot, Date.now()), undefined, { signal });
        before = read();
      }
      await delay(seconds * 1000, undefined, { signal });
      const after = read();
      const window = windowBetween(before, after);
      windows.push(window);
      context.run.progress(`${context.name}: ${describe(window)}`);
      before = after;
    }
    const { latencies } = loop;
    const result = {
      records: latencies.count,
      recordsPerSecond: statisticsOf(windows),
      latencyMs: {
        p50: latencies.quantileMs(0.5),
        p99: latencies.quantileMs(0.99),
        p999: latencies.quantileMs(0.999),
      },
      errors: Object.fromEntries(loop.errors),
      windows,
    };
    return { result, afterWarmUp, atEnd: await probe() };
  } finally {
    loop.stop();
    await running;
  }
}

function describe({ recordsPerSecond, isDisturbed }: Window): string {
  const rate = recordsPerSecond > 0 ? `${formatCell(recordsPerSecond)} records/s` : NOTHING_MEASURED;
  return isDisturbed ? `${rate}, disturbed` : rate;
}

function clientSeconds({ pids }: Loop): number {
  const { user, system } = process.cpuUsage();
  return pids.reduce((sum, pid) => sum + processSeconds(pid), (user + system) / 1e6);
}

function nodeSeconds(pids: Readonly<Record<string, number>>): Record<string, number> {
  return Object.fromEntries(Object.entries(pids).map(([id, pid]) => [id, processSeconds(pid)]));
}
