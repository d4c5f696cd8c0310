/** The tables of the load suite. */
import type { Gauges } from '../cluster/gauges.ts';
import { ratioOf, sum } from '../harness/statistics.ts';
import { type Cell, fixed, printTable, type Row } from '../harness/table.ts';
import type { BareDisk } from './bare-disk.ts';
import type { LevelResult } from './measure-level.ts';
import type { LoopResult } from './measure-loop.ts';
import type { Window } from './windows.ts';

const COMPARED: Readonly<Record<string, (window: Window) => number>> = {
  'records/s': ({ recordsPerSecond }) => recordsPerSecond,
  'CPU per record, nodes': ({ cpu: { client: _, ...nodes }, recordsPerSecond }) =>
    sum(Object.values(nodes)) / recordsPerSecond,
  'CPU per record, client': ({ cpu, recordsPerSecond }) => (cpu.client ?? 0) / recordsPerSecond,
  'CPU per record, total': ({ cpu, recordsPerSecond }) => sum(Object.values(cpu)) / recordsPerSecond,
};

export function printLevels(title: string, levels: readonly LevelResult[]): void {
  const closedLoops = levels.map((level) => loopRow(level.outstanding, level));
  printTable(`${title}:`, closedLoops);
  const openLoops = levels.flatMap(({ outstanding, offered }) =>
    offered === undefined
      ? []
      : loopRow(outstanding, offered, {
          'offered/s': offered.offeredPerSecond,
          'share of peak': fixed(offered.shareOfPeak, 2),
        }),
  );
  if (openLoops.length > 0) printTable('Open loop:', openLoops);
  printTable('CPU, in cores:', levels.map(cpuRow));
  printTable('Backlog, by node:', levels.flatMap(backlogRows));
}

export function printRatios(levels: readonly LevelResult[], others: readonly LevelResult[]): void {
  const rows = levels.flatMap(({ outstanding, windows }, i) =>
    Object.entries(COMPARED).map(([measurement, of]): Row => {
      const { ratio, standardError, pairs } = ratioOf(windows.map(of), others[i]?.windows.map(of) ?? []);
      return {
        labels: { outstanding, measurement },
        samples: pairs,
        figures: {
          ratio: fixed(ratio, 3),
          'standard error': standardError && fixed(standardError, 3),
          pairs,
        },
      };
    }),
  );
  printTable('This checkout divided by the other:', rows);
}

export function printBareDisk(byTime: Readonly<Record<string, readonly BareDisk[]>>): void {
  const rows = Object.entries(byTime).flatMap(([when, disks]) =>
    disks.map(({ blobBytes, syncsPerSecond }) => ({
      labels: { when, 'bytes per flush': blobBytes },
      samples: syncsPerSecond,
      figures: { 'flushes/s': syncsPerSecond },
    })),
  );
  printTable('Bare disk:', rows);
}

function loopRow(outstanding: number, loop: LoopResult, more: Record<string, Cell> = {}): Row {
  const { records, recordsPerSecond: rate, latencyMs, errors, windows } = loop;
  return {
    labels: { outstanding },
    samples: records,
    figures: {
      'records/s': rate,
      undisturbed: rate.undisturbedMedian,
      'p50 ms': latencyMs.p50,
      'p99 ms': latencyMs.p99,
      'p99.9 ms': latencyMs.p999,
      ...more,
    },
    notes: {
      errors:
        Object.entries(errors)
          .map(([code, count]) => `${code} ${count}`)
          .join(', ') || 'none',
      'disturbed windows': `${rate.disturbed} of ${windows.length}`,
    },
  };
}

function cpuRow({ outstanding, windows, recordsPerSecond: { cpu, others } }: LevelResult): Row {
  const cores = Object.entries({ ...cpu, others }).map(([name, used]) => [name, fixed(used, 2)]);
  return { labels: { outstanding }, samples: windows.length, figures: Object.fromEntries(cores) };
}

function backlogRows({ outstanding, gaugesAfterWarmUp, gaugesAtEnd }: LevelResult): Row[] {
  return Object.keys(gaugesAtEnd[0] ?? {}).map((gauge) => {
    const byNode = (nodes: readonly Gauges[]): string =>
      nodes.map((gauges) => gauges[gauge] ?? '-').join(', ');
    return {
      labels: { outstanding, gauge },
      samples: gaugesAtEnd.length,
      figures: { 'after warm-up': byNode(gaugesAfterWarmUp), 'at the end': byNode(gaugesAtEnd) },
    };
  });
}
