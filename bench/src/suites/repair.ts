/** Times the two kinds of repair that follow a missed write directly: read repair and hint replay. */

import { COUNT, flag, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { type Timing, timingRow } from '../harness/time-calls.ts';
import { type Calls, timeCallsDuringReplay } from '../repair/calls-during-replay.ts';
import { timeHintReplay } from '../repair/hint-replay.ts';
import { timeReadRepair } from '../repair/read-repair.ts';

const FLAGS = {
  seconds: flag(SECONDS, 'seconds per row of gets', { default: 15, smoke: 0.1 }),
  hints: flag(COUNT, 'records that a stopped node misses', { default: 50_000, smoke: 1000 }),
  rounds: flag(COUNT, 'replays of that many hints', { default: 3, smoke: 1 }),
};

const LOADS: readonly Calls[] = [
  ...[0, 10, 100, 1000].map((perSecond) => ({ kind: 'get', perSecond }) as const),
  { kind: 'append', perSecond: 500 },
];
/** Anti-entropy is off, so that it repairs nothing first. */
const NODES = { node: { reconciliation: { intervalMs: 0 } } };

export default defineSuite(FLAGS, async (run, options) => {
  const timings = await timeRepair(run, options, run.isSmoke ? LOADS.slice(-1) : LOADS);
  run.progress('Timing the replay to a node that has just started ...');
  await using nodes = await run.startNodes(NODES);
  const hints = Math.ceil(options.hints / 5);
  for (const isOneByOne of [false, true])
    timings.push(await timeHintReplay(run, nodes, { ...options, hints, isOneByOne }));
  printTable('Values of 256 bytes:', timings.map(timingRow));
});

export async function timeRepair(
  run: Run,
  options: OptionsOf<typeof FLAGS>,
  loads: readonly Calls[] = [{ kind: 'get', perSecond: 100 }],
): Promise<Timing[]> {
  run.progress('Timing read repair and hint replay ...');
  await using nodes = await run.startNodes(NODES);
  const timings = await timeReadRepair(run, nodes, options.seconds);
  for (const calls of loads)
    timings.push(
      await timeCallsDuringReplay(run, nodes, {
        ...options,
        ...calls,
        hints: options.hints * options.rounds,
      }),
    );
  return timings;
}
