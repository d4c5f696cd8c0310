/** The default suite: the four short suites in one table, in about two minutes. */
import { defineSuite } from '../harness/suite.js';
import { printTable } from '../harness/table.js';
import { timingRow } from '../harness/time-calls.js';
import { timeKernel } from './kernel.js';
import { timeMerkle } from './merkle.js';
import { timeQuorum } from './quorum.js';
import { timeRepair } from './repair.js';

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
