/** Keeps a fixed number of calls in flight on a new cluster. bench/README.md explains the output. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  CHECKOUT,
  decimal,
  flag,
  integer,
  type Kind,
  listOf,
  oneOf,
  optional,
  PATH,
  SECONDS,
} from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { type BareDisk, measureBareDisk } from '../load/bare-disk.ts';
import { VALUE_BYTES } from '../load/load-clients.ts';
import { type LevelResult, measureLevel, type Rate } from '../load/measure-level.ts';
import { MODES } from '../load/modes.ts';
import { printBareDisk, printLevels, printRatios } from '../load/report.ts';

/** One record, and about what a group commit carries under load. */
const BLOB_BYTES = [VALUE_BYTES, 64 * 1024] as const;
const BARE_DISK_SECONDS_MAX = 2;

const RATE: Kind<Rate> = {
  placeholder: 'RATE',
  expected: 'calls per second, such as 20000, or a multiple of the peak, such as 2x',
  parse(text) {
    const isMultiple = text.endsWith('x');
    const value = isMultiple ? decimal(0.1, 100).parse(text.slice(0, -1)) : decimal(1, 1e7).parse(text);
    if (value === undefined) return undefined;
    return isMultiple ? { timesPeak: value } : { callsPerSecond: value };
  },
};

const FLAGS = {
  mode: flag(oneOf(Object.keys(MODES)), `the call: ${Object.keys(MODES).join(', ')}`, { default: 'append' }),
  outstanding: flag(listOf(integer(1, 100_000)), 'calls in flight, each on a new cluster', {
    default: '1,64,1024',
    smoke: 8,
  }),
  seconds: flag(SECONDS, 'duration of each measurement', { default: 60, smoke: 1 }),
  warmUp: flag(decimal(0), 'seconds of load before it', { default: 10, smoke: 0.5 }),
  partitions: flag(integer(1, 100_000), 'partitions that the calls are spread over', {
    default: 256,
    smoke: 4,
  }),
  clients: flag(integer(1, 1000), 'clients per process', { default: 1 }),
  processes: flag(integer(1, 64), 'writer processes that share the calls', { default: 1 }),
  rate: optional(RATE, 'then run an open loop at this rate, such as 20000 or 2x'),
  beside: optional(CHECKOUT, 'interleave with the nodes and client of another checkout'),
  checkout: optional(CHECKOUT, 'run the nodes of another checkout instead'),
  profile: optional(PATH, 'write CPU profiles to this folder'),
  json: optional(PATH, 'write the result to this file'),
};
type Options = OptionsOf<typeof FLAGS>;

export default defineSuite(FLAGS, async (run, options) => {
  checkCombination(options);
  requireLinux();
  const { beside, profile, json } = options;
  const before = await bareDisk(run, options);
  const [levels, otherLevels]: [LevelResult[], LevelResult[]] = [[], []];
  for (const outstanding of options.outstanding) {
    const level = {
      ...options,
      outstanding,
      profiles: profile && join(profile, `${outstanding}-outstanding`),
    };
    const [own, other] = await Promise.all([
      measureLevel(run, { ...level, slot: beside === undefined ? undefined : 0 }),
      beside === undefined
        ? undefined
        : measureLevel(run, { ...level, slot: 1, checkout: beside, profiles: undefined }),
    ]);
    levels.push(own);
    if (other !== undefined) otherLevels.push(other);
  }
  const after = await bareDisk(run, options);
  const what = `${MODES[options.mode]?.what}, ${VALUE_BYTES} bytes, ${options.partitions} partitions`;
  printLevels(what, levels);
  if (beside !== undefined) {
    printLevels('The other checkout', otherLevels);
    printRatios(levels, otherLevels);
  }
  printBareDisk({ before, after });
  const result = { options, bareDisk: { before, after }, levels, otherLevels };
  if (json !== undefined) writeFileSync(json, `${JSON.stringify(result, undefined, 2)}\n`);
});

function checkCombination({ rate, processes, beside, outstanding }: Options): void {
  if (rate !== undefined && (processes > 1 || beside !== undefined))
    throw new Error('--rate cannot be combined with --processes or --beside');
  if (outstanding.some((level) => level < processes))
    throw new Error(`--processes ${processes} needs --outstanding of at least ${processes}`);
}

async function bareDisk(run: Run, options: Options): Promise<BareDisk[]> {
  const seconds = Math.min(BARE_DISK_SECONDS_MAX, options.seconds / 10);
  const measured: BareDisk[] = [];
  for (const blobBytes of BLOB_BYTES) measured.push(await measureBareDisk(run, blobBytes, seconds));
  return measured;
}
