/** Measures throughput, latency and CPU use at one concurrency level, on a fresh cluster. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ClientProfile } from './client-profile.js';
import { ClosedLoop } from './closed-loop.js';
import { ClusterNodes } from './cluster-nodes.js';
import { type Gauges, gaugesBehind } from './gauges.js';
import { LoadClients } from './load-clients.js';
import { type Loop, type LoopContext, type LoopResult, measureLoop } from './measure-loop.js';
import { type Call, modeNamed } from './modes.js';
import { OpenLoop } from './open-loop.js';
import type { Rate } from './options.js';
import type { Turn } from './turns.js';
import type { Window } from './windows.js';
import { WriterProcesses } from './writer-processes.js';

export interface LevelOptions {
  /** A name of `MODES`. */
  readonly mode: string;
  readonly outstanding: number;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly partitions: number;
  readonly clients: number;
  readonly processes: number;
  readonly rate: Rate | undefined;
  readonly turn: Turn | undefined;
  /** For the nodes' data. */
  readonly folder: string;
  /** For the profiles of all processes. */
  readonly profiles: string | undefined;
  readonly onWindow: (loop: string, window: Window) => void;
  /** Ends the run from outside, or from within when a node is lost. */
  readonly stopping: AbortController;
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

/** If `stopping` aborts, stops all processes and rejects with its reason. */
export async function measureLevel(options: LevelOptions): Promise<LevelResult> {
  const { folder, profiles, stopping, mode, outstanding, partitions, clients, processes, turn } = options;
  const { signal } = stopping;
  mkdirSync(folder, { recursive: true });
  if (profiles !== undefined) mkdirSync(profiles, { recursive: true });
  const onLost = (why: Error) => stopping.abort(why);
  await using nodes = await ClusterNodes.start({ folder, profiles, signal, onLost });
  const { urls, pids } = nodes;
  const context = { ...options, signal, pids, name: `${outstanding} outstanding` };
  if (processes > 1) {
    const load = { urls, mode, outstanding, partitions, clients, turn };
    await using writers = new WriterProcesses(processes, load, onLost);
    await writers.started(signal);
    return { outstanding, ...(await measureClosed(writers, urls, context)), offered: undefined };
  }
  await using target = new LoadClients(urls, options);
  const call = await modeNamed(mode).begin(target);
  const profile = profiles === undefined ? undefined : new ClientProfile();
  await profile?.start();
  const result = await measureClosed(new ClosedLoop(call, outstanding, turn), urls, context);
  const offered =
    options.rate === undefined ? undefined : await measureOffered(call, options.rate, result, context);
  if (profiles !== undefined) await profile?.writeTo(join(profiles, 'client.cpuprofile'));
  return { outstanding, ...result, offered };
}

async function measureClosed(
  closed: Loop,
  urls: readonly string[],
  context: LoopContext,
): Promise<Omit<LevelResult, 'outstanding' | 'offered'>> {
  const readGauges = () => Promise.all(urls.map((url) => gaugesBehind(url, context.signal)));
  let gaugesAfterWarmUp: readonly Gauges[] = [];
  let gaugesAtEnd: readonly Gauges[] = [];
  const result = await measureLoop(closed, {
    ...context,
    async onWarm() {
      gaugesAfterWarmUp = await readGauges();
    },
    async onEnd() {
      gaugesAtEnd = await readGauges();
    },
  });
  return { ...result, gaugesAfterWarmUp, gaugesAtEnd };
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
  let offered = 0;
  const result = await measureLoop(open, {
    ...context,
    name,
    async onEnd() {
      offered = open.offered;
    },
  });
  const seconds = result.windows.reduce((sum, window) => sum + window.seconds, 0);
  const shareOfPeak = result.recordsPerSecond.median / median;
  return { ...result, callsPerSecond, offeredPerSecond: offered / seconds, shareOfPeak };
}
