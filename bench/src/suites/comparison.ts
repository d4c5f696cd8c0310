/** Compares durable writes with other systems in interleaved rounds. docs/comparison.md describes the method. */
import { accessSync, constants, readFileSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { loadKernel } from '@mendlog/merkle';
import { install } from '../comparison/kits.ts';
import { writePage } from '../comparison/page.ts';
import type { Load, Results } from '../comparison/results.ts';
import { measureAll } from '../comparison/rounds.ts';
import type { System } from '../comparison/system.ts';
import { OTHER_SYSTEMS } from '../comparison/systems/all.ts';
import { mendlog } from '../comparison/systems/mendlog.ts';
import { aheadTable, loadTables } from '../comparison/tables.ts';
import { COUNT, FILE, flag, listOf, oneOf, optional, PATH, SECONDS, toggle } from '../harness/flags.ts';
import { requireLinux } from '../harness/requirements.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';

const IDS = OTHER_SYSTEMS.map(({ id }) => id);

const FLAGS = {
  only: optional(listOf(oneOf(IDS)), `the systems beside Mendlog (default: ${IDS.join()})`),
  conditional: toggle('measure conditional updates instead of appends, beside nats and etcd'),
  outstanding: optional(listOf(COUNT), 'calls in flight (default: 1,64,1024, or none with --rate)'),
  rate: optional(listOf(COUNT), 'calls per second (default: 500, or none with --outstanding)'),
  rounds: flag(COUNT, 'windows per client and load', { default: 3, smoke: 1 }),
  seconds: flag(SECONDS, 'duration of a window', { default: 2, smoke: 1 }),
  warmUp: optional(SECONDS, 'seconds per client (default: 6 to 70, by system)'),
  partitions: optional(COUNT, 'one partition count for all systems but etcd'),
  json: flag(PATH, 'the result file', { default: join(tmpdir(), 'mendlog-comparison.json') }),
  install: toggle('only install the systems'),
  publish: optional(FILE, 'only write this result file into docs/comparison.md and its plots'),
};
type Options = OptionsOf<typeof FLAGS>;

export default defineSuite(FLAGS, async (run, options) => {
  if (options.publish !== undefined) return writePage(JSON.parse(readFileSync(options.publish, 'utf8')));
  requireLinux();
  accessSync(dirname(options.json), constants.W_OK);
  const systems = systemsOf(options, run.isSmoke);
  for (const kit of systems.flatMap(({ kits }) => kits)) install(kit);
  if (options.install) return;
  const rows = await measureAll(run, { ...options, systems, loads: loadsOf(options, run.isSmoke) });
  const results: Results = {
    command: ['npm run bench --', ...process.argv.slice(2)].join(' ').replace(/ --json[ =]\S+/, ''),
    date: new Date().toISOString().slice(0, 10),
    machine: `${cpus().length} cores (${cpus()[0]?.model}), Node.js ${process.versions.node}, ${loadKernel().kind} kernel`,
    isConditional: options.conditional,
    systems: systems.map(({ name, version, partitions }) => ({ name, version, partitions })),
    rows,
  };
  writeFileSync(options.json, `${JSON.stringify(results, undefined, 2)}\n`);
  console.log(`\n${loadTables(rows)}\n\n### Where another system is ahead\n\n${aheadTable(rows)}`);
  console.log(`\nWritten to ${options.json}`);
});

/** Mendlog runs only the clients that one of the other systems can be compared with. */
function systemsOf({ only, conditional, partitions, warmUp }: Options, isSmoke: boolean): System[] {
  const offered = OTHER_SYSTEMS.filter((system) => !conditional || system.conditional !== undefined);
  const missing = only?.find((name) => !offered.some(({ id }) => id === name));
  if (missing !== undefined)
    throw new Error(
      `--conditional does not measure ${missing}: use ${offered.map(({ id }) => id).join(' or ')}`,
    );
  const others = offered.filter(({ id }) => only?.includes(id) ?? true);
  const accessPaths = new Set(others.flatMap(({ clients }) => clients.map(({ accessPath }) => accessPath)));
  const systems = [mendlog, ...others].map((system) =>
    conditional ? { ...system, ...system.conditional } : system,
  );
  return systems.map((system) => ({
    ...system,
    clients: system.clients.filter(({ accessPath }) => accessPaths.has(accessPath)),
    partitions: partitions ?? system.partitions,
    warmUpSeconds: warmUp ?? (isSmoke ? 1 : system.warmUpSeconds),
  }));
}

function loadsOf({ outstanding, rate }: Options, isSmoke: boolean): Load[] {
  const defaults = isSmoke ? { outstanding: [1], rate: [] } : { outstanding: [1, 64, 1024], rate: [500] };
  const chosen = outstanding === undefined && rate === undefined ? defaults : { outstanding, rate };
  return (['outstanding', 'rate'] as const).flatMap(
    (kind) => chosen[kind]?.map((calls) => ({ kind, calls })) ?? [],
  );
}
