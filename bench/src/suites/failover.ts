/** Compares the longest pause in acknowledged writes when the leader fails. docs/comparison.md describes the method. */
import { buildFailingDisk } from '@mendlog/testing/failing-disk';
import { install } from '../comparison/kits.ts';
import { WRITE_INTERVAL_MS } from '../failover/contender.ts';
import { CONTENDERS } from '../failover/systems/all.ts';
import { FAULTS, measurePause, type Trial, whyLeftOut } from '../failover/trial.ts';
import { COUNT, flag, listOf, oneOf, SECONDS } from '../harness/flags.ts';
import { quantile } from '../harness/statistics.ts';
import { defineSuite } from '../harness/suite.ts';
import { printTable, rounded } from '../harness/table.ts';

const IDS = CONTENDERS.map(({ system }) => system.id);

const FLAGS = {
  only: flag(listOf(oneOf(IDS)), 'the systems', { default: IDS.join(), smoke: 'mendlog' }),
  fault: flag(listOf(oneOf(FAULTS)), 'what happens to the leader', { default: FAULTS.join() }),
  rounds: flag(COUNT, 'measurements per system and fault', { default: 3, smoke: 1 }),
  limit: flag(SECONDS, 'the longest pause to wait for, in seconds', { default: 20 }),
};

interface Series extends Trial {
  readonly pausesMs: number[];
}

export default defineSuite(FLAGS, async (run, { only, fault: faults, rounds, limit }) => {
  const contenders = CONTENDERS.filter(({ system }) => only.includes(system.id));
  for (const kit of contenders.flatMap(({ system }) => system.kits)) install(kit);
  const library = await buildFailingDisk(run.folder());
  const limitMs = 1000 * limit;
  const all = faults.flatMap((fault) =>
    contenders.map((contender): Series => ({ contender, fault, limitMs, library, pausesMs: [] })),
  );
  for (let round = 1; round <= rounds; round++)
    for (const series of all.filter((one) => whyLeftOut(one) === undefined)) {
      const pauseMs = await measurePause(run, series);
      series.pausesMs.push(pauseMs);
      run.progress(`Round ${round}, ${nameOf(series)}: ${formatPause(pauseMs, limitMs)} ms`);
    }

  printTable(
    `The longest pause in acknowledged writes, in ms, with a new write every ${WRITE_INTERVAL_MS} ms:`,
    faults.map((fault) => ({
      labels: { leader: fault },
      samples: rounds,
      figures: Object.fromEntries(
        all.filter((one) => one.fault === fault).map((one) => [one.contender.system.name, cellOf(one)]),
      ),
    })),
  );
  console.log();
  for (const { system, client } of contenders) console.log(`- ${system.name} ${system.version}: ${client}.`);
  for (const series of all) {
    const why = whyLeftOut(series);
    if (why !== undefined) console.log(`- Left out: ${nameOf(series)}, because ${why}.`);
  }
});

function nameOf({ contender, fault }: Trial): string {
  return `${contender.system.name}, ${fault}`;
}

function formatPause(pauseMs: number, limitMs: number): string {
  return pauseMs > limitMs ? `over ${rounded(limitMs)}` : rounded(pauseMs);
}

/** The median is one of the rounds, since a pause over the limit cannot be averaged. */
function cellOf({ pausesMs, limitMs }: Series): string {
  if (pausesMs.length === 0) return 'left out';
  const [median, lowest, highest] = [
    quantile(pausesMs, 0.5),
    Math.min(...pausesMs),
    Math.max(...pausesMs),
  ].map((ms) => formatPause(ms, limitMs));
  return lowest === highest ? `${median}` : `${median} (${lowest}–${highest})`;
}
