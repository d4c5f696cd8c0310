/** Measures throughput, latency and CPU use at one concurrency level, on a fresh cluster. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCpuProfile } from 'node:v8';
import { importMendlog } from '../cluster/checkout.ts';
import { backlogOf, type Gauges } from '../cluster/gauges.ts';
import { type WriterLoad, WriterProcesses } from '../cluster/writer-processes.ts';
import type { Run } from '../harness/run.ts';
import { ClosedLoop } from './closed-loop.ts';
import { LoadClients } from './load-clients.ts';
import type { Loop } from './loop.ts';
import { type LoopContext, type LoopResult, measureLoop } from './measure-loop.ts';
import { beginMode, type Call } from './modes.ts';
import { OpenLoop } from './open-loop.ts';
import type { TimeSlot } from './time-slots.ts';

/** Calls per second, or a multiple of the closed loop's throughput. */
export type Rate = { readonly callsPerSecond: number } | { readonly timesPeak: number };

export interface LevelOptions
  extends Pick<LoopContext, 'seconds' | 'warmUp'>,
    Omit<WriterLoad, 'urls' | 'turn'> {
  readonly processes: number;
  readonly rate: Rate | undefined;
  /** If given, the load comes from writer processes of `checkout`, and only during this slot. */
  readonly slot: TimeSlot | undefined;
  readonly checkout: string | undefined;
  /** The directory for the CPU profiles. */
  readonly profiles: string | undefined;
}

interface OfferedResult extends LoopResult {
  /** The target rate. */
  readonly callsPerSecond: number;
  /** The rate at which this process actually made calls. */
  readonly offeredPerSecond: number;
  /** Median throughput relative to that of the closed loop. */
  readonly shareOfPeak: number;
}

export interface LevelResult extends LoopResult {
  readonly outstanding: number;
  /** The open-loop result, if one was run. */
  readonly offered: OfferedResult | undefined;
  /** One entry per node, in order. */
  readonly gaugesAfterWarmUp: readonly Gauges[];
  readonly gaugesAtEnd: readonly Gauges[];
}

export async function measureLevel(run: Run, options: LevelOptions): Promise<LevelResult> {
  const { profiles, checkout, mode, outstanding, partitions, clients, processes, slot } = options;
  if (profiles !== undefined) mkdirSync(profiles, { recursive: true });
  await using nodes = await run.startNodes({ profiles, checkout });
  const { urls, pids } = nodes;
  const context = {
    ...options,
    run,
    pids,
    name: `${outstanding} outstanding${checkout ? `, ${checkout}` : ''}`,
  };
  if (processes > 1 || slot !== undefined) {
    const load = { urls, mode, outstanding, partitions, clients, turn: slot };
    const from = { count: processes, checkout: slot === undefined ? undefined : checkout };
    await using writers = new WriterProcesses(run, load, from);
    await writers.started();
    return { outstanding, ...(await measureClosed(writers, urls, context)), offered: undefined };
  }
  await using target = new LoadClients(await importMendlog(), urls, options);
  const call = await beginMode(mode, target);
  const profile = profiles === undefined ? undefined : startCpuProfile();
  const result = await measureClosed(new ClosedLoop(call, outstanding), urls, context);
  const offered =
    options.rate === undefined ? undefined : await measureOffered(call, options.rate, result, context);
  if (profiles && profile) writeFileSync(join(profiles, 'client.cpuprofile'), profile.stop());
  return { outstanding, ...result, offered };
}

async function measureClosed(
  closed: Loop,
  urls: readonly string[],
  context: LoopContext,
): Promise<Omit<LevelResult, 'outstanding' | 'offered'>> {
  const readGauges = () => Promise.all(urls.map((url) => backlogOf(url, context.run.signal)));
  const { result, afterWarmUp, atEnd } = await measureLoop(closed, context, readGauges);
  return { ...result, gaugesAfterWarmUp: afterWarmUp, gaugesAtEnd: atEnd };
}

async function measureOffered(
  call: Call,
  rate: Rate,
  { recordsPerSecond: { median } }: LoopResult,
  context: Omit<LoopContext, 'name'>,
): Promise<OfferedResult> {
  const callsPerSecond = 'timesPeak' in rate ? median * rate.timesPeak : rate.callsPerSecond;
  const open = new OpenLoop(call, callsPerSecond);
  const name = `${Math.round(callsPerSecond)} offered a second`;
  const { result, atEnd: offered } = await measureLoop(open, { ...context, name }, async () => open.offered);
  const seconds = result.windows.reduce((sum, window) => sum + window.seconds, 0);
  const shareOfPeak = result.recordsPerSecond.median / median;
  return { ...result, callsPerSecond, offeredPerSecond: offered / seconds, shareOfPeak };
}
