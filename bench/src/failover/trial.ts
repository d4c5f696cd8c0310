/** One measurement: a new cluster, a writer, and a lasting fault of the leader. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { FailingDisk } from '@mendlog/testing/failing-disk';
import { Processes } from '../comparison/processes.ts';
import { roundRobin } from '../comparison/system.ts';
import type { Run } from '../harness/run.ts';
import type { Contender } from './contender.ts';
import { PauseWatch } from './pause-watch.ts';

const WRITER_PROCESS = fileURLToPath(new URL('./writer-process.ts', import.meta.url));
const WARM_UP_WRITES = 100;
const POLL_MS = 50;

export const FAULTS = ['killed', 'frozen', 'hung-disk'] as const;

/** With a hung disk, a system may work from its buffers at first, and stall only when they are full. */
const WATCHED = { killed: 100, frozen: 100, 'hung-disk': 1000 };

export interface Trial {
  readonly contender: Contender;
  readonly fault: (typeof FAULTS)[number];
  readonly limitMs: number;
  /** The library that makes a disk hang. */
  readonly library: string | undefined;
}

/** Undefined if the fault can be injected. */
export function whyLeftOut({ contender, fault, library }: Trial): string | undefined {
  if (fault !== 'hung-disk') return undefined;
  return contender.noHungDisk ?? (library === undefined ? 'it needs Linux and a C compiler (cc)' : undefined);
}

/** Resolves to the longest pause in ms, or to infinity if it is over the limit. */
export async function measurePause(run: Run, { contender, fault, limitMs, library }: Trial): Promise<number> {
  const { id, name } = contender.system;
  const folder = run.folder();
  using _folder = { [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) };
  const disks =
    fault === 'hung-disk' && library !== undefined
      ? [0, 1, 2].map((i) => new FailingDisk(library, join(folder, `${i}.fault`)))
      : [];
  const environments = disks.map((disk) => disk.environment);
  await using processes = run.own(new Processes(name, run.stopping, environments));
  const addresses = await contender.start({ run, folder, partitions: 1, processes });
  const { stdout: acknowledgements } = processes.start(process.execPath, [WRITER_PROCESS, id, ...addresses]);
  let written = 0;
  acknowledgements.on('data', (dots: Buffer) => {
    written += dots.length;
  });
  await processes.until(async () => {
    if (written < WARM_UP_WRITES) throw new Error(`only ${written} writes were acknowledged`);
  });
  // At a random point between two heartbeats.
  await run.pause(1000 * Math.random());
  const leader = await processes.until(() => contender.leader(addresses));

  const watch = new PauseWatch(performance.now(), { limitMs, acknowledgements: WATCHED[fault] });
  acknowledgements.on('data', () => watch.acknowledged(performance.now()));
  if (fault === 'hung-disk') roundRobin(disks, leader).hang();
  else processes.halt(leader, fault === 'killed' ? 'kill' : 'freeze');
  for (; ; await run.pause(POLL_MS)) {
    const pauseMs = watch.result(performance.now());
    if (pauseMs !== undefined) return pauseMs;
  }
}
