/** Measures each of Mendlog's performance targets, and prints the results beside them. */
import type { Run } from '../harness/run.ts';
import { defineSuite } from '../harness/suite.ts';
import { type Cell, formatCell, printTable, type Row } from '../harness/table.ts';
import { type Timing, timingRow } from '../harness/time-calls.ts';
import { BusyPartitions } from '../repair/busy-partitions.ts';
import { countOverheads } from '../repair/overheads.ts';
import { measureLosses } from '../repair/silent-losses.ts';
import { ratesOfPaths } from './api.ts';
import { timeMerkle } from './merkle.ts';
import { timeQuorum } from './quorum.ts';
import { timeRepair } from './repair.ts';

/** 4 million records of 256 bytes make 1 GB. */
const FULL = { seconds: 4, records: 4_000_000, hints: 100_000, partitions: 200, perSecond: 5000 };
const SMOKE = { seconds: 0.1, records: 3000, hints: 1000, partitions: 4, perSecond: 100 };

interface Target {
  readonly text: string;
  readonly isMet: (measured: number) => boolean;
}

const WRITES = atLeast(10_000);
const UNDER_5: Target = { text: 'under 5', isMet: (ms) => ms < 5 };

export default defineSuite({}, async (run) => {
  const { seconds, records, hints, partitions, perSecond } = run.isSmoke ? SMOKE : FULL;
  const timings = [
    ...(await timeQuorum(run, { seconds })),
    ...(await timeRepair(run, { seconds: 2 * seconds, hints, rounds: 1 })),
    ...(await timeMerkle(run, { seconds: seconds / 2, records }, ['1 difference', '1,000 scattered'])),
  ];
  const [restWrites, mutations, largeLogReads] = await ratesOfPaths(
    run,
    ['REST write, gateway', 'tRPC mutation, gateway', 'client read by id, large JSON log'],
    run.isSmoke ? { seconds, rounds: 1, warmUp: 0 } : { seconds: 1, rounds: 5, warmUp: 4 },
  );
  run.progress('Losing records ...');
  const { detected } = await detectLosses(run, partitions);
  run.progress('Counting overheads ...');
  const { disk, cpu, network } = await countOverheads(run, { partitions, perSecond, seconds: 2.5 * seconds });
  const figureOf = (name: string, column: string): Cell =>
    timingRow(timings.find((timing) => timing.name === name) as Timing).figures[column];
  const p99Of = (name: string): Cell => figureOf(name, 'p99 ms');
  const comparisonMs = (name: string): Cell => figureOf(`Merkle comparison, ${name}`, 'median ms');
  printTable('Values of 200 to 256 bytes; three local nodes at QUORUM:', [
    row('writes a second, client', WRITES, figureOf('quorum write, 1,024 in flight', 'records/s')),
    row('writes a second, single REST requests to a gateway', WRITES, restWrites),
    row('writes a second, single tRPC mutations to a gateway', WRITES, mutations),
    row('reads by ID a second, in a large JSON log', undefined, largeLogReads),
    row('get with read repair, p99 in ms', UNDER_5, p99Of('get with read repair')),
    row('get without it, p99 in ms', undefined, p99Of('get, replicas in sync')),
    row('comparing 1 GB, 1 difference, ms', undefined, comparisonMs('1 difference')),
    row('the same, 1,000 scattered, ms', undefined, comparisonMs('1,000 scattered')),
    row('hints replayed a second', atLeast(10_000), figureOf('hint replay beside 100 gets/s', 'records/s')),
    row('detection of a loss, seconds', atMost(5), detected),
    row('disk overhead, %', atMost(15), 100 * disk),
    row('CPU overhead, %', atMost(10), 100 * cpu),
    row('network overhead, %', atMost(5), network === undefined ? 'needs ss' : 100 * network),
  ]);
});

async function detectLosses(run: Run, partitions: number): Promise<Row['figures']> {
  await using busy = await new BusyPartitions(await run.startNodes(), partitions, 'appends').fill();
  return (await measureLosses(run, busy, 0)).figures;
}

function atLeast(min: number): Target {
  return { text: `at least ${formatCell(min)}`, isMet: (measured) => measured >= min };
}

function atMost(max: number): Target {
  return { text: `at most ${max}`, isMet: (measured) => measured <= max };
}

/** A figure with a spread is a time, and is judged by its maximum. */
function row(figure: string, target: Target | undefined, measured: Cell): Row {
  const value = typeof measured === 'object' ? measured.highest : measured;
  const isJudged = target !== undefined && typeof value === 'number' && Number.isFinite(value);
  const met = isJudged ? (target.isMet(value) ? 'yes' : 'no') : undefined;
  return { labels: { figure, target: target?.text }, samples: 1, figures: { measured, met } };
}
