/**
 * One chaos run: starts a cluster and its clients, injects faults, waits for healing, reads the final state, and checks
 * the history.
 */
import { join } from 'node:path';
import { type Client, createClient, textCodec } from '@mendlog/client';
import { MendlogError, toMendlogError } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import {
  type CheckReport,
  checkHistory,
  checkVersionChains,
  type FinalRecord,
  type History,
  type Operation,
  ScanJudge,
} from '@mendlog/sim';
import { availableFaults } from './available-faults.ts';
import { ChaosClient, KEYS, PARTITIONS, Tally, versionOf } from './chaos-client.ts';
import { Cluster, neighbourOf } from './cluster.ts';
import type { FaultKind } from './fault.ts';
import { runFaults, runRollingRestart } from './fault-runner.ts';
import { untilHealed } from './healing.ts';
import { Operator } from './operator.ts';
import type { ChaosOptions } from './options.ts';
import { keptBy, PartitionWorkload } from './partition-workload.ts';
import { Readers } from './readers.ts';
import { Recorder } from './recorder.ts';
import { oneOfEach, randomSchedule, withCalmSpells } from './schedule.ts';

/** The clients' timeout. It is longer than the nodes' own timeouts, so that the nodes respond first if they can. */
const CALL_TIMEOUT_MS = 2500;
/** The final reads are large, and run against a healed cluster. */
const LAST_READS_TIMEOUT_MS = 30_000;
/** The retention period of the partition that has one. It is longer than the longest run. */
const KEPT_MS = 2 * 86_400_000;

export interface ChaosResult {
  readonly history: History;
  readonly faults: ReadonlyMap<FaultKind, number>;
  readonly tally: Tally;
  readonly reports: readonly CheckReport[];
  /** Failures outside the history checks: nodes that exited or did not heal, and unexpected errors. */
  readonly failures: readonly string[];
}

export interface ChaosRun {
  readonly options: ChaosOptions;
  /** Directory for the nodes' data. */
  readonly folder: string;
  readonly historyFile: string;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

/** Performs a chaos run, and leaves no process running. Rejects if the run cannot be performed or the signal aborts. */
export async function runChaos(run: ChaosRun): Promise<ChaosResult> {
  const { options, folder, historyFile, signal, say } = run;
  await using recorder = await Recorder.open(historyFile);
  const lost = new AbortController();
  const failures: string[] = [];
  const onLost = (why: MendlogError) => {
    failures.push(why.message);
    lost.abort(why);
  };
  const { kinds, failingDisk } = await availableFaults(options.faults, folder, say);
  await using cluster = await Cluster.start({ folder: join(folder, 'nodes'), failingDisk, onLost });
  await keepForDays(cluster, signal);
  const losesNodes = !kinds.some((kind) => kind === 'wipe' || kind === 'restore' || kind === 'rollback');
  await using operator = options.members
    ? new Operator({
        cluster,
        folder: join(folder, 'nodes'),
        seeded: new Seeded(options.seed),
        losesNodes,
        say,
        onLost,
      })
    : undefined;
  const judge = new ScanJudge();
  const tally = new Tally(options.schedule === 'rolling');
  const isOver = new AbortController();
  const broken = AbortSignal.any([signal, lost.signal]);
  const callers = options.clients + options.keepers;
  const clients = Array.from({ length: callers }, (_, number) => clientBeside(cluster, number));
  const readers = new Readers((number) => clientBeside(cluster, number));
  let faults: ReadonlyMap<FaultKind, number> = new Map();
  try {
    const untilOver = AbortSignal.any([isOver.signal, broken]);
    const work = Promise.all([
      operator?.run(untilOver),
      ...clients.map((client, number) => {
        const seeded = new Seeded(options.seed * 1009 + number);
        const about = { number, client, seeded, recorder, tally };
        const caller =
          number < options.clients ? new ChaosClient({ ...about, judge }) : new PartitionWorkload(about);
        return caller.run(untilOver);
      }),
    ]);
    // End the run early if a client fails. `work` is still awaited below.
    work.catch((thrown: unknown) => lost.abort(thrown));
    const lengthMs = options.seconds * 1000;
    const schedule =
      options.schedule === 'random'
        ? randomSchedule(options.seed, lengthMs, kinds)
        : oneOfEach(lengthMs, kinds);
    const faultRun = { cluster, lengthMs, signal: broken, say };
    faults = await (options.schedule === 'rolling'
      ? runRollingRestart(faultRun)
      : runFaults({ ...faultRun, faults: options.members ? withCalmSpells(schedule) : schedule }));
    isOver.abort();
    await work;
    say('all faults are over: healing');
    await cluster.heal();
    await operator?.shrink(broken);
    if (operator !== undefined) say(operator.summary);
    await readers.untilComplete(recorder.history().operations, broken);
    await readers.close();
    const { tookMs, records } = await untilHealed(cluster.nodes, broken);
    say(`healed in ${(tookMs / 1000).toFixed(1)} s: ${records} records on each node`);
    await using last = createClient({
      nodes: cluster.nodes.map(({ url }) => url),
      timeoutMs: LAST_READS_TIMEOUT_MS,
    });
    const kept = clients.flatMap((_, number) => (number < options.clients ? [] : keptBy(number)));
    await readEverything(last, { number: callers, kept, recorder });
  } catch (thrown) {
    if (signal.aborted) throw thrown;
    if (failures.length === 0) failures.push(toMendlogError(thrown).message);
  } finally {
    await Promise.all([readers, ...clients].map((one) => one.close()));
  }
  failures.push(...tally.unexpected, ...readers.failures);
  const history = recorder.history();
  const reports = [
    ...checkHistory(history),
    checkVersionChains(history),
    ...judge.reports(),
    ...readers.reports(history.operations),
  ];
  return { history, faults, tally, reports, failures };
}

/**
 * Enables retention on one partition, with a period so long that it removes nothing unless a wrong clock misleads it.
 */
async function keepForDays(cluster: Cluster, signal: AbortSignal): Promise<void> {
  await using client = createClient({ nodes: cluster.nodes.map(({ url }) => url) });
  await client.ensurePartition(PARTITIONS[0], { retention: { maxAgeMs: KEPT_MS }, signal });
}

/** Creates a client that is seeded with its neighbouring node only, and discovers the others from it. */
function clientBeside(cluster: Cluster, number: number): Client {
  const node = neighbourOf(number);
  const url = cluster.network.urlsFor(node)[node];
  if (url === undefined) throw new MendlogError('INTERNAL', `${node} has no address`);
  return createClient({ nodes: [url], timeoutMs: CALL_TIMEOUT_MS });
}

const ALL = { consistency: 'ALL' } as const;

/**
 * Reads the final state into the history. `number` is the client's number there, and `kept` lists the append-only
 * partitions of the partition workloads. Rejects if a call fails.
 */
async function readEverything(
  client: Client,
  { number, kept, recorder }: { number: number; kept: readonly string[]; recorder: Recorder },
): Promise<void> {
  for (const name of PARTITIONS) {
    const partition = client.partition(name, { codec: textCodec });
    for (const key of KEYS) {
      const start = recorder.now();
      const record = await partition.get(key, ALL);
      const read: Operation = {
        client: number,
        op: 'get',
        partition: name,
        key,
        value: record?.value ?? null,
        version: record === undefined ? null : versionOf(record.version),
        start,
        end: recorder.now(),
        outcome: 'ok',
      };
      await recorder.add(read);
    }
  }
  for (const name of [...PARTITIONS, ...kept]) {
    const records: FinalRecord[] = [];
    for await (const { version, key, value } of client.partition(name, { codec: textCodec }).scan(ALL))
      if (key === undefined) records.push({ version: versionOf(version), value });
    await recorder.add({ op: 'final', partition: name, records });
  }
}
