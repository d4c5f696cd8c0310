/**
 * Starts and warms up all systems, then interleaves their clients. Within a round, all run one load before
 * any runs the next, so that compared figures come from the same minute.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { machineSeconds } from '../cluster/process-usage.ts';
import type { Run } from '../harness/run.ts';
import { type Measure, startClient } from './client.ts';
import { Processes } from './processes.ts';
import type { Load, Round, Row } from './results.ts';
import type { AccessPath, System } from './system.ts';
import { progressLine } from './tables.ts';

const VALUE_BYTES = 256;
const SETTLING_MS = 600;
/** A busy Node.js server is slow to accept connections, which is not what is measured. */
const CONNECTING_MS = 3000;
const QUIET = { cpuMax: 0.5, stepMs: 100, stepsMax: 5 };

interface Options {
  readonly systems: readonly System[];
  readonly loads: readonly Load[];
  readonly rounds: number;
  readonly seconds: number;
}

interface Entrant {
  readonly names: { readonly system: string; readonly client: string; readonly accessPath: AccessPath };
  readonly processes: Processes;
  readonly measure: Measure;
}

export async function measureAll(run: Run, options: Options): Promise<Row[]> {
  const entrants: Entrant[] = [];
  for (const system of options.systems) {
    run.progress(`Starting ${system.name} ...`);
    const started = await start(run, system);
    run.progress(`Warming up ${system.name} for ${system.warmUpSeconds * started.length} s ...`);
    const windowMs = (system.warmUpSeconds * 1000) / options.loads.length;
    for (const load of options.loads)
      for (const { measure } of started) await measure({ load, settlingMs: 0, windowMs });
    entrants.push(...started);
  }
  return await interleave(run, entrants, options);
}

async function start(run: Run, system: System): Promise<Entrant[]> {
  const { partitions } = system;
  const processes = run.own(new Processes(system.name, run.stopping));
  const target = {
    addresses: await system.start({ run, folder: run.folder(), partitions, processes }),
    partitions,
    valueBytes: VALUE_BYTES,
  };
  return Promise.all(
    system.clients.map(async (client) => ({
      names: {
        system: system.name,
        client: `${client.language}: ${client.name}`,
        accessPath: client.accessPath,
      },
      processes,
      measure: await startClient(client, { systemId: system.id, target, processes }),
    })),
  );
}

async function interleave(
  run: Run,
  entrants: readonly Entrant[],
  { loads, rounds, seconds }: Options,
): Promise<Row[]> {
  const heats = loads.map((load) =>
    entrants.map((entrant) => ({ entrant, row: { ...entrant.names, load, rounds: [] as Round[] } })),
  );
  for (let round = 0; round < rounds; round++)
    // Every other round runs backwards, so that nobody always inherits the same system's compaction.
    for (const heat of heats)
      for (const { entrant, row } of round % 2 === 0 ? heat : heat.toReversed()) {
        await untilQuiet();
        const measured = await measureWindow(entrant, row.load, seconds);
        row.rounds.push(measured);
        run.progress(progressLine(row, measured));
      }
  return heats.flat().map(({ row }) => row);
}

/** Briefly waits for the previous system to finish its deferred work. */
async function untilQuiet(): Promise<void> {
  for (let step = 0; step < QUIET.stepsMax; step++) {
    const before = machineSeconds();
    await delay(QUIET.stepMs);
    if (((machineSeconds() - before) * 1000) / QUIET.stepMs <= QUIET.cpuMax) return;
  }
}

async function measureWindow(
  { names, measure, processes }: Entrant,
  load: Load,
  seconds: number,
): Promise<Round> {
  const connects = names.accessPath === 'http' && load.kind === 'outstanding' && load.calls > 1;
  const settlingMs = connects ? CONNECTING_MS : SETTLING_MS;
  const [beganMs, own, machine] = [performance.now(), processes.cpuSeconds(), machineSeconds()];
  const counted = await measure({ load, settlingMs, windowMs: seconds * 1000 });
  const tookSeconds = (performance.now() - beganMs) / 1000;
  const cpu = (processes.cpuSeconds() - own) / tookSeconds;
  return { ...counted, cpu, othersCpu: Math.max(0, (machineSeconds() - machine) / tookSeconds - cpu) };
}
