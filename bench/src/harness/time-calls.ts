/**
 * Times calls with tinybench. The calls alternate in short rounds, so that a change in the machine's load affects
 * all of them, and their samples are pooled. A first round warms up the JIT and is discarded.
 */
import { Bench } from 'tinybench';
import type { Run } from './run.ts';
import { median, quantile, sum } from './statistics.ts';
import type { Row } from './table.ts';

const ROUNDS = 3;

export interface TimedCall {
  readonly name: string;
  /** Declare it `async` if it returns a promise: tinybench calls any other function once more to find out. */
  readonly call: () => unknown;
  /** Prepares each call, and is not timed. */
  readonly beforeEach?: () => Promise<void>;
  /** Calls in flight. Defaults to 1. */
  readonly inFlight?: number;
  /** Records that one call handles, if a rate of records makes sense. */
  readonly records?: number;
  readonly note?: string;
}

export interface Timing extends Pick<TimedCall, 'name' | 'records' | 'note'> {
  readonly latenciesMs: readonly number[];
  /** The time during which at least one call was in flight. */
  readonly elapsedMs: number;
}

/** Measures each call for `seconds`, after a third of that as a warm-up. Rejects if a call fails. */
export async function timeCalls(run: Run, calls: readonly TimedCall[], seconds: number): Promise<Timing[]> {
  const timings = calls.map((call) => ({ ...call, latenciesMs: [] as number[], elapsedMs: 0 }));
  for (let round = 0; round <= ROUNDS; round++)
    for (const timing of timings) {
      const { latenciesMs, elapsedMs } = await timeRound(timing, (1000 * seconds) / ROUNDS, run.signal);
      if (round === 0) continue;
      timing.latenciesMs = timing.latenciesMs.concat(latenciesMs);
      timing.elapsedMs += elapsedMs;
    }
  return timings;
}

async function timeRound(timed: TimedCall, time: number, signal: AbortSignal): Promise<Timing> {
  const { name, call, beforeEach, inFlight = 1 } = timed;
  // `iterations` is a minimum for sequential calls, but a maximum for concurrent ones, where 0 lifts it.
  const pace =
    inFlight === 1
      ? { iterations: 1 }
      : ({ iterations: 0, concurrency: 'task', threshold: inFlight } as const);
  const bench = new Bench({ ...pace, time, signal, warmup: false, throws: true, retainSamples: true });
  let [startedMs, endedMs] = [0, 0];
  bench.add(name, call, {
    ...(beforeEach && { beforeEach }),
    beforeAll() {
      startedMs = performance.now();
    },
    afterAll() {
      endedMs = performance.now();
    },
  });
  const [task] = await bench.run();
  signal.throwIfAborted();
  const latenciesMs = (task?.result.state === 'completed' && task.result.latency.samples) || [];
  return { name, latenciesMs, elapsedMs: inFlight === 1 ? sum(latenciesMs) : endedMs - startedMs };
}

export function timingRow({ name, records, note, latenciesMs, elapsedMs }: Timing): Row {
  const samples = latenciesMs.length;
  return {
    labels: { benchmark: name },
    samples,
    figures: {
      'median ms': median(latenciesMs),
      // With fewer samples, this would only be the slowest one.
      'p99 ms': samples < 100 ? undefined : quantile(latenciesMs, 0.99),
      'records/s': records && (1000 * records * samples) / elapsedMs,
      samples,
    },
    notes: note === undefined ? {} : { note },
  };
}
