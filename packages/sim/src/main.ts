/** The simulator's command line: runs seeds, and reports their counts and violations. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { runSeed } from './run.js';
import { SIMULATIONS, type Simulation } from './scenario.js';
import { runOnThreads, type SeedResult } from './seed-threads.js';
import { formatTraceLine } from './world/trace.js';
import type { Counts } from './world/world.js';

const TRACE_LINES = 60;
/** How many failing seeds are shown with a trace. One bug usually fails many seeds. */
const TRACES_MAX = 3;

const USAGE = `usage: npm run sim -- [options]

  --simulation NAME   ${SIMULATIONS.join(', ')} (default: records)
  --seeds NUMBER      how many seeds to run (default: 100)
  --first-seed SEED   default: 1
  --threads NUMBER    default: one per CPU
  --stop-at-first     stop at the first violation
  --no-trace          show violations without the events before them
  --trace             print every event; needs --seeds 1
`;

const { values, seeds, firstSeed, threads, simulation } = readArguments();
if (values.help) {
  console.log(USAGE);
  process.exit();
}

const totals: Counts = {};
const failed: SeedResult[] = [];
let runs = 0;
const take = (result: SeedResult): void => {
  runs++;
  for (const [name, count] of Object.entries(result.counts)) totals[name] = (totals[name] ?? 0) + count;
  if (result.violations.length > 0) failed.push(result);
};
// Only a single thread runs the seeds in order.
if (threads > 1 && !values.trace && !values['stop-at-first'])
  await runOnThreads(numbersFrom(firstSeed, seeds), { threads: Math.min(threads, seeds), simulation }, take);
else {
  for (const seed of numbersFrom(firstSeed, seeds)) {
    const result = await runSeed(seed, { trace: values.trace, simulation });
    take(result);
    for (const line of result.trace.lines) console.log(formatTraceLine(line));
    if (failed.length > 0 && values['stop-at-first']) break;
  }
}
failed.sort((a, b) => a.seed - b.seed);
for (const [i, result] of failed.entries())
  await show(result, i < TRACES_MAX && !values['no-trace'] && !values.trace);
console.log('events in all runs:');
for (const name of Object.keys(totals).sort()) console.log(`${String(totals[name]).padStart(10)}  ${name}`);
console.log(`${runs} ${runs === 1 ? 'run' : 'runs'}, ${failed.length} with violations`);
if (failed.length > 0) process.exitCode = 1;

/** Parses the command-line arguments. Exits with status 2 if they are invalid. */
function readArguments() {
  try {
    const { values } = parseArgs({
      options: {
        seeds: { type: 'string', default: '100' },
        'first-seed': { type: 'string', default: '1' },
        trace: { type: 'boolean', default: false },
        'stop-at-first': { type: 'boolean', default: false },
        'no-trace': { type: 'boolean', default: false },
        simulation: { type: 'string', default: 'records' },
        threads: { type: 'string', default: String(availableParallelism()) },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    const seeds = wholeNumber('--seeds', values.seeds, 1);
    if (values.trace && seeds > 1) throw new TypeError('--trace needs --seeds 1');
    return {
      values,
      seeds,
      firstSeed: wholeNumber('--first-seed', values['first-seed'], 0),
      threads: wholeNumber('--threads', values.threads, 1),
      simulation: simulationOf(values.simulation),
    };
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    return process.exit(2);
  }
}

async function show({ seed, violations }: SeedResult, withTrace: boolean): Promise<void> {
  console.log(`seed ${seed}: ${violations.length} violations`);
  // A bug usually breaks an invariant many times, so only the first of each is shown.
  for (const [i, { invariant, message }] of violations.entries())
    if (violations.findIndex((one) => one.invariant === invariant) === i)
      console.log(`  ${invariant}  ${message}`);
  console.log(`  replay: npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1 --trace`);
  if (!withTrace) return;
  const {
    trace,
    violations: [first],
  } = await runSeed(seed, { trace: true, simulation });
  if (first === undefined) throw new Error(`seed ${seed} is not deterministic`);
  for (const line of trace.leadingTo(first.atMs, first.subject).slice(-TRACE_LINES))
    console.log(`  ${formatTraceLine(line)}`);
}

function* numbersFrom(first: number, count: number): Generator<number> {
  for (let number = first; number < first + count; number++) yield number;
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
