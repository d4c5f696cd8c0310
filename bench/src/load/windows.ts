/**
 * Splits a run into windows, so that each result has a spread, and so that interference from other processes
 * shows up as such rather than as a slower cluster.
 */

import { median, type Spread, spreadOf, sum } from '../harness/statistics.ts';

const WINDOW_SECONDS = 5;
/** Seconds of CPU a second that others on the machine may use before a window counts as disturbed. */
const OTHERS_MAX = 0.2;

/** Readings of counters that only rise. */
export interface Reading {
  readonly atMs: number;
  /** Acknowledged until now. */
  readonly records: number;
  /** Seconds of CPU that each process has used. */
  readonly cpuSeconds: Readonly<Record<string, number>>;
  /** Seconds of CPU that the whole machine has used. */
  readonly machineSeconds: number;
}

export interface Window {
  readonly seconds: number;
  readonly recordsPerSecond: number;
  /** Seconds of CPU a second, by process. */
  readonly cpu: Readonly<Record<string, number>>;
  /** CPU seconds per second used by all other processes. */
  readonly others: number;
  readonly isDisturbed: boolean;
}

export interface WindowStatistics extends Spread {
  readonly disturbed: number;
  /** Median of the undisturbed windows, if there are any. */
  readonly undisturbedMedian: number | undefined;
  /** Seconds of CPU a second over all windows. */
  readonly cpu: Readonly<Record<string, number>>;
  readonly others: number;
}

/** Splits a run evenly into windows of about 5 s. A shorter run is one window. */
export function windowsOf(seconds: number): { readonly count: number; readonly seconds: number } {
  const count = Math.max(1, Math.round(seconds / WINDOW_SECONDS));
  return { count, seconds: seconds / count };
}

export function windowBetween(before: Reading, after: Reading): Window {
  const seconds = (after.atMs - before.atMs) / 1000;
  const cpu = Object.fromEntries(
    Object.entries(after.cpuSeconds).map(([name, used]) => [
      name,
      (used - (before.cpuSeconds[name] ?? 0)) / seconds,
    ]),
  );
  const ours = sum(Object.values(cpu));
  // Process and machine clocks tick independently, so the difference can be slightly negative.
  const others = Math.max(0, (after.machineSeconds - before.machineSeconds) / seconds - ours);
  return {
    seconds,
    recordsPerSecond: (after.records - before.records) / seconds,
    cpu,
    others,
    isDisturbed: others > OTHERS_MAX,
  };
}

export function statisticsOf(windows: readonly Window[]): WindowStatistics {
  const undisturbed = windows.filter(({ isDisturbed }) => !isDisturbed);
  const seconds = sum(windows.map((window) => window.seconds));
  const mean = (of: (window: Window) => number) =>
    sum(windows.map((window) => of(window) * window.seconds)) / seconds;
  const names = Object.keys(windows[0]?.cpu ?? {});
  return {
    ...spreadOf(ratesOf(windows)),
    disturbed: windows.length - undisturbed.length,
    undisturbedMedian: undisturbed.length === 0 ? undefined : median(ratesOf(undisturbed)),
    cpu: Object.fromEntries(names.map((name) => [name, mean(({ cpu }) => cpu[name] ?? 0)])),
    others: mean(({ others }) => others),
  };
}

function ratesOf(windows: readonly Window[]): number[] {
  return windows.map(({ recordsPerSecond }) => recordsPerSecond);
}
