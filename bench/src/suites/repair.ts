/** Times the two kinds of repair that follow a missed write directly: read repair and hint replay. */

import { COUNT, flag, SECONDS } from '../harness/flags.js';
import type { Run } from '../harness/run.js';
import { defineSuite, type OptionsOf } from '../harness/suite.js';
import { printTable } from '../harness/table.js';
import { type Timing, timingRow } from '../harness/time-calls.js';
import { timeCallsDuringReplay } from '../repair/calls-during-replay.js';
import { type Replay, timeHintReplay } from '../repair/hint-replay.js';
import { timeReadRepair } from '../repair/read-repair.js';

const FLAGS = {
  seconds: flag(SECONDS, 'seconds per row of gets', { default: 15, smoke: 0.1 }),
  hints: flag(COUNT, 'records that a stopped node misses', { default: 50_000, smoke: 1000 }),
  rounds: flag(COUNT, 'replays of that many hints', { default: 3, smoke: 1 }),
};

export default defineSuite(FLAGS, async (run, options) => {
  const timings = await timeRepair(run, options, [
    {},
    ...[10, 100, 1000].map((getsPerSecond) => ({ getsPerSecond })),
    ...[false, true].map((isOneByOne) => ({ isOneByOne, hints: Math.ceil(options.hints / 5) })),
  ]);
  run.progress('Timing appends during a hint replay ...');
  await using nodes = await run.startNodes({ node: { reconciliation: { intervalMs: 0 } } });
  timings.push(
    ...(await timeCallsDuringReplay(run, nodes, { ...options, hints: options.hints * options.rounds })),
  );
  printTable('Values of 256 bytes:', timings.map(timingRow));
});

export async function timeRepair(
  run: Run,
  options: OptionsOf<typeof FLAGS>,
  replays: readonly Partial<Replay>[] = [{ getsPerSecond: 100 }],
): Promise<Timing[]> {
  run.progress('Timing read repair and hint replay ...');
  // Anti-entropy is off, so that it repairs nothing first.
  await using nodes = await run.startNodes({ node: { reconciliation: { intervalMs: 0 } } });
  const timings = await timeReadRepair(run, nodes, options.seconds);
  for (const replay of replays) timings.push(await timeHintReplay(run, nodes, { ...options, ...replay }));
  return timings;
}
