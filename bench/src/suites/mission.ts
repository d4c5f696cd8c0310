/** Measures each of Mendlog's performance targets, and prints the results beside them. */
import type { Run } from '../harness/run.js';
import { defineSuite } from '../harness/suite.js';
import { type Cell, printTable, type Row } from '../harness/table.js';
import { type Timing, timingRow } from '../harness/time-calls.js';
import { loaded } from '../repair/busy-partitions.js';
import { countOverheads } from '../repair/overheads.js';
import { measureLosses } from '../repair/silent-losses.js';
import { timeMerkle } from './merkle.js';
import { timeQuorum } from './quorum.js';
import { timeRepair } from './repair.js';

/** 4 million records of 256 bytes make 1 GB. */
const FULL = { seconds: 4, records: 4_000_000, hints: 100_000, partitions: 200, perSecond: 5000 };
const SMOKE = { seconds: 0.1, records: 3000, hints: 1000, partitions: 4, perSecond: 100 };

export default defineSuite({}, async (run) => {
  const { seconds, records, hints, partitions, perSecond } = run.isSmoke ? SMOKE : FULL;
  const timings = [
    ...(await timeQuorum(run, { seconds })),
    ...(await timeRepair(run, { seconds: 2 * seconds, hints, rounds: 1 })),
    ...(await timeMerkle(run, { seconds: seconds / 2, records }, ['1 difference', '1,000 scattered'])),
  ];
  run.progress('Losing records ...');
  const { detected } = await detectLosses(run, partitions);
  run.progress('Counting overheads ...');
  const { disk, cpu, network } = await countOverheads(run, { partitions, perSecond, seconds: 2.5 * seconds });
  const figureOf = (name: string, column: string): Cell =>
    timingRow(timings.find((timing) => timing.name === name) as Timing).figures[column];
  printTable('Values of 256 bytes; three local nodes at QUORUM:', [
    row('writes a second', 'at least 10,000', figureOf('quorum write, 1,024 in flight', 'records/s')),
    row('get with read repair, p99 in ms', 'under 5', figureOf('get with read repair', 'p99 ms')),
    row('get without it, p99 in ms', undefined, figureOf('get, replicas in sync', 'p99 ms')),
    row(
      'comparing 1 GB, 1 difference, ms',
      undefined,
      figureOf('Merkle comparison, 1 difference', 'median ms'),
    ),
    row(
      'the same, 1,000 scattered, ms',
      undefined,
      figureOf('Merkle comparison, 1,000 scattered', 'median ms'),
    ),
    row('hints replayed a second', 'at least 10,000', figureOf('hint replay beside 100 gets/s', 'records/s')),
    row('detection of a loss, seconds', 'within 5', detected),
    row('disk overhead, %', 'at most 15', 100 * disk),
    row('CPU overhead, %', 'at most 10', 100 * cpu),
    row('network overhead, %', 'at most 5', network === undefined ? 'needs ss' : 100 * network),
  ]);
});

async function detectLosses(run: Run, partitions: number): Promise<Row['figures']> {
  await using cluster = await loaded(await run.startNodes(), partitions, 'appends');
  return (await measureLosses(run, cluster, 0)).figures;
}

function row(figure: string, target: string | undefined, measured: Cell): Row {
  return { labels: { figure, target }, samples: 1, figures: { measured } };
}
