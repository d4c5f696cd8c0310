// `npm run test:long`: repeats the random tests with new seeds until a time budget is used up.
import { parseArgs } from 'node:util';
import { runWithin } from './budget.mjs';
import { script, seedOfRun, UsageError } from './run.mjs';

const USAGE = 'usage: npm run test:long -- [--minutes N] [JOB ...]';
/** No job uses more consecutive seeds. */
const SEEDS_PER_JOB = 1000;

/** A test file, with `scale` times its usual number of rounds. */
const file = (name, { scale = 1, args = [], ...job }) => ({
  name,
  ...job,
  start: (run, seed) =>
    run.tests({ seed, env: { MENDLOG_TEST_SCALE: `${scale}` }, args: [`/${name}.`, ...args] }),
});

const program = (name, job, commandLine) => ({
  name,
  ...job,
  start: (run, seed) => run.command(name, commandLine(`${seed}`)),
});

const chaos = (name, ...options) =>
  program(name, { minutes: 4, tools: ['cc'] }, (seed) => [
    ...[process.execPath, 'packages/chaos/src/main.ts'],
    ...['--seconds', '180', '--seed', seed, ...options],
  ]);

const simulation = (name) =>
  program(`simulation-${name}`, { minutes: 1 }, (seed) => [
    ...[process.execPath, 'packages/sim/src/main.ts'],
    ...['--simulation', name, '--seeds', '100', '--first-seed', seed],
  ]);

export async function allJobs() {
  const { SIMULATIONS } = await import('../../packages/sim/src/scenario.ts');
  return [
    ...SIMULATIONS.map(simulation),
    chaos('chaos'),
    chaos('combined-chaos', '--combined', '--clients', '2'),
    file('store-crash', { scale: 5, minutes: 2 }),
    file('store-model', { scale: 5, minutes: 2, args: ['--testTimeout=600000'] }),
    file('compression-model', { scale: 5, minutes: 2 }),
    file('power-cut', { scale: 3, minutes: 2, tools: ['cc'] }),
    file('corruption-sweep', { scale: 5, minutes: 3 }),
    file('restore-sweep', { scale: 4, minutes: 2 }),
    file('prune-interleavings', { scale: 10, minutes: 2 }),
    file('mirror', { scale: 7, minutes: 5, args: ['-t', 'kills'], tools: ['java', 'python', 'conda'] }),
    program('fuzzers', { minutes: 3, tools: ['rust'] }, (seed) => [
      'bash',
      script('rust.sh'),
      'fuzz',
      '30',
      seed,
    ]),
    file('logsql', { minutes: 3, tools: ['go'] }),
    file('unattended', { minutes: 10, once: true, tools: ['senders', 'conda'] }),
    file('frameworks', { minutes: 5, once: true }),
    file('runtimes', { minutes: 5, once: true, tools: ['wine'] }),
    file('image', { minutes: 5, once: true, tools: ['buildah', 'java', 'conda'] }),
    file('docker', { minutes: 6, once: true, tools: ['docker', 'prometheus'] }),
    file('kubernetes', { minutes: 10, once: true, tools: ['docker', 'kubernetes', 'conda'] }),
  ];
}

export async function runLong(run, args) {
  const { minutes, jobs, areNamed } = readArguments(args, await allJobs());
  const shortest = Math.min(...jobs.map((job) => job.minutes));
  if (minutes <= shortest)
    throw new UsageError(`No job fits in ${minutes} minutes: allow more than ${shortest}.`);
  let seed = seedOfRun();
  console.log(`MENDLOG_TEST_SEED=${seed}, ${minutes} minutes`);
  const failures = [];
  // Different jobs come first each time, so that short runs cover all of them in the end.
  const budget = { jobs, first: seed % jobs.length, minutes, nowMs: () => performance.now() };
  const left = await runWithin(budget, async (job) => {
    const replay = `MENDLOG_TEST_SEED=${seed} npm run test:long -- --minutes ${job.minutes + 1} ${job.name}`;
    console.log(`\n== ${job.name}, to replay: ${replay}`);
    const ok = (await run.install(job.tools ?? [])) && (await job.start(run, seed));
    if (!ok) failures.push(replay);
    seed += SEEDS_PER_JOB;
    return ok;
  });
  if (left.length > 0) console.log(`\nNot run, for lack of time: ${left.map(({ name }) => name).join(', ')}`);
  // A budget need not cover every job, but it must cover those that were asked for.
  if (areNamed) run.failed += left.length;
  for (const replay of failures) console.log(`FAIL  ${replay}`);
}

function readArguments(args, jobs) {
  try {
    const options = { minutes: { type: 'string', default: '60' } };
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const minutes = Number(values.minutes);
    if (!(minutes > 0 && Number.isFinite(minutes)))
      throw new TypeError(`--minutes must be a positive number, not ${values.minutes}`);
    const unknown = positionals.find((name) => !jobs.some((job) => job.name === name));
    if (unknown !== undefined) throw new TypeError(`There is no job "${unknown}"`);
    return {
      minutes,
      areNamed: positionals.length > 0,
      jobs: jobs.filter(({ name }) => positionals.length === 0 || positionals.includes(name)),
    };
  } catch (error) {
    throw new UsageError(`${error.message}\n${USAGE}\njobs: ${jobs.map(({ name }) => name).join(', ')}`);
  }
}
