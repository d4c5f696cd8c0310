/** The default suite: the four short suites in one table, in about two minutes. */
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { timingRow } from '../harness/time-calls.ts';
import { timeKernel } from './kernel.ts';
import { timeMerkle } from './merkle.ts';
import { timeQuorum } from './quorum.ts';
import { timeRepair } from './repair.ts';

export default defineSuite({}, async (run) => {
  const [seconds, records] = run.isSmoke ? [0.03, 3000] : [1.5, 100_000];
  const timings = [
    ...(await timeKernel(run, { seconds })),
    ...(await timeMerkle(run, { seconds, records })),
    ...(await timeQuorum(run, { seconds: 3 * seconds })),
    ...(await timeRepair(run, { seconds: 3 * seconds, hints: records / 2, rounds: run.isSmoke ? 1 : 3 })),
  ];
  printTable('Values of 256 bytes; three local nodes at QUORUM:', timings.map(timingRow));
});
