/** Measures the CPU time and disk space of one store, in interleaved rounds if another checkout is given. */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { checkoutsWith } from '../cluster/checkout.ts';
import { CHECKOUT, COUNT, flag, integer, optional, PATTERN, SECONDS } from '../harness/flags.ts';
import { Series } from '../harness/series.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable } from '../harness/table.ts';
import { LOG_FILE, logFile } from '../logs/log-file.ts';
import { type TrialOptions, WORKLOADS } from '../store/workloads.ts';

const TRIAL_PROCESS = fileURLToPath(new URL('../store/trial-process.ts', import.meta.url));
const LOG_LINES_MAX = 1_000_000;

const FLAGS = {
  only: flag(PATTERN, `workloads whose names match: ${Object.keys(WORKLOADS).join('; ')}`, {
    default: '',
    smoke: 'keys|logs',
  }),
  records: flag(integer(1000), 'records per workload', { default: 200_000, smoke: 2000 }),
  rounds: flag(COUNT, 'rounds', { default: 3, smoke: 1 }),
  idle: optional(SECONDS, 'measure the disk space again after this many seconds'),
  file: LOG_FILE,
  beside: optional(CHECKOUT, 'interleave with the store of another checkout'),
};

export default defineSuite(FLAGS, async (run, { only, records, rounds, idle, file, beside }) => {
  const workloads = Object.keys(WORKLOADS).filter((name) => only.test(name));
  if (workloads.length === 0)
    throw new Error(`no workload matches ${only.source}: there are ${Object.keys(WORKLOADS).join('; ')}`);
  const log = workloads.includes('logs') ? await logFile(run, file, Math.min(records, LOG_LINES_MAX)) : '';
  const checkouts = checkoutsWith(beside);
  const series = new Series([...checkouts.keys()]);
  for (const workload of workloads) {
    run.progress(`${workload} ...`);
    for (let round = 0; round < rounds; round++)
      for (const [name, { checkout }] of checkouts) {
        const dataDir = run.folder();
        const trial: TrialOptions = { checkout, workload, records, log, idleSeconds: idle, dataDir };
        const args = [TRIAL_PROCESS, JSON.stringify(trial)];
        const { stdout } = await promisify(execFile)(process.execPath, args, { signal: run.signal });
        rmSync(dataDir, { recursive: true });
        for (const [measurement, figure] of Object.entries<number | null>(JSON.parse(stdout)))
          series.add(`${workload}: ${measurement}`, name, figure ?? Number.NaN);
      }
  }
  printTable('CPU time per record or call, and disk space:', series.rows());
});
