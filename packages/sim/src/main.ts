/** The simulator's command line: runs seeds, and reports their counts and violations. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { MUTATIONS } from './mutations/mutation-list.ts';
import { optionsOf, suitableSeeds } from './mutations/search.ts';
import type { RunOptions, RunResult } from './run.ts';
import { SIMULATIONS, type Simulation } from './scenario.ts';
import { runOnThreads, SeedThread } from './seed-threads.ts';
import { formatTraceLine } from './world/trace.ts';
import type { Counts } from './world/world.ts';

const TRACE_LINES = 60;
/** How many failing seeds are shown with a trace. One bug usually fails many seeds. */
const TRACES_MAX = 3;

const USAGE = `usage: npm run sim -- [options]

  --simulation NAME   ${SIMULATIONS.join(', ')} (default: records)
  --script NAME       run a script of src/scripts instead
  --bug NAME          plant a bug of src/mutations instead, and run its script or the seeds that suit it
  --seeds NUMBER      how many seeds to run (default: 100)
  --first-seed SEED   default: 1
  --threads NUMBER    default: one per CPU
  --stop-at-first     stop at the first violation
  --no-trace          show violations without the events before them
  --trace             print every event; needs --seeds 1
`;

const { values, seeds, firstSeed, threads, simulation, bug } = await readArguments();
if (values.help) {
  console.log(USAGE);
  process.exit();
}

const options: RunOptions = {
  ...(bug ? optionsOf(bug) : { simulation, script: values.script }),
  trace: values.trace,
};
const chosen = bug
  ? `--bug ${bug.name}`
  : values.script
    ? `--script "${values.script}"`
    : `--simulation ${simulation}`;
const totals: Counts = {};
const failed: RunResult[] = [];
let runs = 0;
const left = suitableSeeds(firstSeed, seeds, bug);
// Only a single thread runs the seeds in order.
await runOnThreads(
  left,
  { ...options, threads: values['stop-at-first'] ? 1 : Math.min(threads, seeds) },
  (result) => {
    runs++;
    for (const [name, count] of Object.entries(result.counts)) totals[name] = (totals[name] ?? 0) + count;
    for (const line of result.trace) console.log(formatTraceLine(line));
    if (result.violations.length > 0) failed.push(result);
    if (failed.length > 0 && values['stop-at-first']) left.return(undefined);
  },
);
failed.sort((a, b) => a.seed - b.seed);
for (const [i, result] of failed.entries())
  await show(result, i < TRACES_MAX && !values['no-trace'] && !values.trace);
console.log('events in all runs:');
for (const name of Object.keys(totals).sort()) console.log(`${String(totals[name]).padStart(10)}  ${name}`);
console.log(`${runs} ${runs === 1 ? 'run' : 'runs'}, ${failed.length} with violations`);
if (bug) {
  const found = failed.filter(({ violations }) =>
    violations.some(({ invariant }) => bug.invariants.includes(invariant)),
  );
  console.log(`${bug.invariants.join(' or ')} found ${bug.name} in ${found.length} of them`);
}
if (failed.length > 0) process.exitCode = 1;

/** Parses the command-line arguments. Exits with status 2 if they are invalid. */
async function readArguments() {
  try {
    const { values } = parseArgs({
      options: {
        seeds: { type: 'string', default: '100' },
        'first-seed': { type: 'string', default: '1' },
        trace: { type: 'boolean', default: false },
        'stop-at-first': { type: 'boolean', default: false },
        'no-trace': { type: 'boolean', default: false },
        simulation: { type: 'string' },
        script: { type: 'string' },
        bug: { type: 'string' },
        threads: { type: 'string', default: String(availableParallelism()) },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    const seeds = wholeNumber('--seeds', values.seeds, 1);
    if (values.trace && seeds > 1) throw new TypeError('--trace needs --seeds 1');
    if ([values.simulation, values.script, values.bug].filter((name) => name !== undefined).length > 1)
      throw new TypeError('pass only one of --simulation, --script and --bug');
    const bug = MUTATIONS.find(({ name }) => name === values.bug);
    if (values.bug !== undefined && bug === undefined)
      throw new TypeError(`there is no bug ${values.bug}; if you have added it, run npm run build`);
    if (values.script !== undefined && !(await isScript(values.script)))
      throw new TypeError(`there is no script "${values.script}"; if you have added it, run npm run build`);
    return {
      values,
      bug,
      seeds,
      firstSeed: wholeNumber('--first-seed', values['first-seed'], 0),
      threads: wholeNumber('--threads', values.threads, 1),
      simulation: simulationOf(values.simulation ?? 'records'),
    };
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    return process.exit(2);
  }
}

async function show({ seed, violations }: RunResult, withTrace: boolean): Promise<void> {
  console.log(`seed ${seed}: ${violations.length} violations`);
  // A bug usually breaks an invariant many times, so only the first of each is shown.
  for (const [i, { invariant, message }] of violations.entries())
    if (violations.findIndex((one) => one.invariant === invariant) === i)
      console.log(`  ${invariant}  ${message}`);
  console.log(`  replay: npm run sim -- ${chosen} --first-seed ${seed} --seeds 1 --trace`);
  if (!withTrace) return;
  await using thread = new SeedThread(bug !== undefined);
  const {
    trace,
    violations: [first],
  } = await thread.run(seed, { ...options, trace: true });
  if (first === undefined) throw new Error(`seed ${seed} is not deterministic`);
  const related = trace.filter(
    ({ atMs, source, text }) => atMs <= first.atMs && (source === 'fault' || text.includes(first.subject)),
  );
  for (const line of related.slice(-TRACE_LINES)) console.log(`  ${formatTraceLine(line)}`);
}

/** Loads the scripts only on demand, because they import all the production code. */
async function isScript(name: string): Promise<boolean> {
  return Object.hasOwn((await import('./scripts/script-list.ts')).SCRIPTS, name);
}

function simulationOf(text: string): Simulation {
  const simulation = SIMULATIONS.find((one) => one === text);
  if (simulation !== undefined) return simulation;
  throw new TypeError(`--simulation must be one of ${SIMULATIONS.join(', ')}, not ${text}`);
}

function wholeNumber(name: string, text: string, least: number): number {
  const number = Number(text);
  if (Number.isSafeInteger(number) && number >= least) return number;
  throw new TypeError(`${name} must be a whole number of at least ${least}, not ${text}`);
}
