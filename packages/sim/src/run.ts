/**
 * One run: a cluster, its clients and its faults, all from one seed.
 *
 *   operations and faults --> all faults end --> recovery --> writes --> convergence --> reads --> checks --> epilogue
 *
 * Each phase after the faults has a deadline, which checks liveness (I16). An epilogue is a final scripted test.
 */

import { setImmediate } from 'node:timers/promises';
import { DIGEST_LAYOUT, LIMITS } from '@mendlog/core';
import { Cluster } from './cluster/cluster.ts';
import { matcher } from './cluster/machine.ts';
import { DegradedRun } from './degraded/degraded-run.ts';
import { isolate, linksBetween, type Snapshot } from './faults/fault.ts';
import { FaultInjector } from './faults/fault-injector.ts';
import { checkLateJob, checkLostRecord, checkOldStore, checkSecondCluster } from './invariants/epilogues.ts';
import { checkDisks, checkHistories } from './invariants/final-checks.ts';
import { differenceOf, finalReadOf } from './invariants/final-state.ts';
import { Monitors } from './invariants/monitors.ts';
import { checkReconnection } from './invariants/reconnection.ts';
import type { LedgerRecord } from './invariants/record-ledger.ts';
import { checkRestore } from './invariants/serial-restore.ts';
import type { Mutation } from './mutations/mutation.ts';
import { kindOfPartition, type Scenario, type Simulation, scenarioOf } from './scenario.ts';
import { runScript } from './scripts/script-list.ts';
import { runStorage } from './storage/run-storage.ts';
import { runWipes } from './storage/run-wipes.ts';
import { ConsumersWorkload } from './workloads/consumers.ts';
import { ControlsWorkload } from './workloads/controls.ts';
import { erasureWorkloads } from './workloads/erasure.ts';
import { GroupsWorkload } from './workloads/groups.ts';
import { HealingHistoryWorkload } from './workloads/healing-history.ts';
import { idempotencyWorkloads } from './workloads/idempotency.ts';
import { MembersWorkload } from './workloads/members.ts';
import { mirrorWorkload } from './workloads/mirror-consumer.ts';
import { PartitionsWorkload } from './workloads/partitions.ts';
import { Recorder } from './workloads/recorder.ts';
import { RecordsWorkload } from './workloads/records.ts';
import { expiryWorkload, retentionWorkload } from './workloads/retention.ts';
import { rulesWorkload } from './workloads/rules.ts';
import { SearchWorkload } from './workloads/search.ts';
import { serialWorkloads } from './workloads/serial.ts';
import { TailWorkload } from './workloads/tails.ts';
import { TokensWorkload } from './workloads/tokens.ts';
import { VerificationWorkload } from './workloads/verification.ts';
import { wholeWritesWorkload } from './workloads/whole-writes.ts';
import type { ReaderWorkload, Workload, WorkloadContext } from './workloads/workload.ts';
import type { TraceLine } from './world/trace.ts';
import { type Counts, type Violation, World } from './world/world.ts';

export interface RunOptions {
  readonly trace?: boolean;
  readonly simulation?: Simulation | undefined;
  /** The name of a script, which then runs instead of a simulation. */
  readonly script?: string | undefined;
  /**
   * A bug to plant, in a thread that has the load hook. The run ends when one of the bug's own invariants fails.
   */
  readonly bug?: Pick<Mutation, 'name' | 'invariants'> | undefined;
}

export interface RunResult {
  readonly seed: number;
  readonly counts: Counts;
  readonly violations: readonly Violation[];
  readonly trace: readonly TraceLine[];
}

const EVENTS_MAX = 2_000_000;
/**
 * The deadline for replicas to converge. It is shorter than the longest interval of scheduled repair, so that hints and
 * the divergence detector have to do the work.
 */
const CONVERGENCE_MS = 40_000;
/** The deadline for calls to succeed after a node goes down, which its peers and clients first have to notice. */
const FAILOVER_MS = 20_000;
/** The simulations of one store, without a cluster. */
const STORE_RUNS: Partial<Record<Simulation, typeof runStorage>> = { storage: runStorage, wipes: runWipes };
/** The simulations whose clients replace the usual ones. */
const OWN_CLIENTS: Partial<Record<Simulation, typeof serialWorkloads>> = {
  idempotency: idempotencyWorkloads,
  erasure: erasureWorkloads,
  serial: serialWorkloads,
};
const EPILOGUES = {
  'second cluster': checkSecondCluster,
  'lost record': checkLostRecord,
  'old store returns': checkOldStore,
  'late job': checkLateJob,
  reconnection: checkReconnection,
};

/** Runs one seed. A thread can run only one at a time, because a run overrides the global LIMITS and DIGEST_LAYOUT. */
export async function runSeed(
  seed: number,
  { trace = false, simulation = 'records', script, bug }: RunOptions = {},
): Promise<RunResult> {
  const world = new World(seed, trace);
  matcher.forgetStreams();
  const onThrown = (error: unknown): void =>
    world.violated('I8', `uncaught: ${error instanceof Error ? error.stack : error}`);
  const defaults = { ...LIMITS };
  const layout = { ...DIGEST_LAYOUT };
  const { stackTraceLimit } = Error;
  // Most errors here are expected responses, and capturing their stacks would take a tenth of the run time.
  if (!trace) Error.stackTraceLimit = 0;
  process.on('unhandledRejection', onThrown);
  Object.assign(globalThis, { plantedBug: bug?.name });
  const found = new Promise<void>((resolve) => {
    world.onViolation = ({ invariant }) => bug?.invariants.includes(invariant) && resolve();
  });
  const ended =
    script === undefined ? simulate(world, scenarioOf(simulation, seed)) : runScript(world, script);
  await world.scheduler.drive(Promise.race([ended, found]), EVENTS_MAX).catch(onThrown);
  // Node.js reports the unhandled rejections of the last event only after its microtasks.
  await setImmediate();
  process.off('unhandledRejection', onThrown);
  Error.stackTraceLimit = stackTraceLimit;
  Object.assign(LIMITS, defaults);
  Object.assign(DIGEST_LAYOUT, layout);
  const counts = { ...world.counts, events: world.scheduler.events };
  return { seed, counts, violations: [...world.violations], trace: world.trace.lines };
}

function simulate(world: World, scenario: Scenario): Promise<void> {
  Object.assign(LIMITS, scenario.limits);
  Object.assign(DIGEST_LAYOUT, scenario.digestLayout);
  world.trace.note('fault', JSON.stringify(scenario));
  return STORE_RUNS[scenario.simulation]?.(world) ?? runCluster(world, scenario);
}

async function runCluster(world: World, scenario: Scenario): Promise<void> {
  world.count(scenario.healing);
  world.count(`${scenario.node.replicationFactor} replicas`);
  const { scheduler } = world;
  const cluster = new Cluster(world, scenario);
  const monitors = new Monitors(cluster);
  cluster.observeWith(monitors);
  const injector = new FaultInjector(cluster);
  await Promise.all(cluster.machines.map((machine) => machine.start()));

  const context = { cluster, monitors, recorder: new Recorder(world) };
  const readers = readersOf(context);
  const degraded = scenario.degradation && new DegradedRun(context, scenario.degradation);
  const workloads: Workload[] = [
    ...(degraded?.workloads ?? workloadsOf(context)),
    ...readers,
    ...(scenario.simulation === 'serial' && world.randomOf('consumers').chance(0.5)
      ? scenario.partitions.map((partition) => wholeWritesWorkload(partition, context))
      : []),
  ];
  let isWorking = true;
  let running = workloads.length;
  for (const workload of workloads)
    void (async () => {
      while (isWorking) await workload.step();
      running--;
    })();
  injector.start();
  const checkProgress = await (degraded?.run() ?? scheduler.sleep(scenario.durationMs));
  isWorking = false;
  injector.heal();

  const succeed = async (call: 'write' | 'read', timeoutMs?: number): Promise<boolean> => {
    const failure = (workload: Workload) => async (): Promise<string | undefined> =>
      (await workload[call]?.()) === false ? `a ${call} of ${workload.constructor.name} fails` : undefined;
    const results = await Promise.all(
      workloads.map((one) => world.eventually('I16', failure(one), timeoutMs)),
    );
    return results.every(Boolean);
  };

  const isHealed =
    (await world.eventually('I16', () =>
      running > 0
        ? 'a call has not ended'
        : (unrecovered(cluster, injector) ?? monitors.membership.difference()),
    )) &&
    (await succeed('write')) &&
    (await world.eventually('I2', () => unconverged(context), CONVERGENCE_MS));
  const untrimmed = scenario.partitions.filter((partition) => kindOfPartition(partition) !== 'trimmed');
  const finals = isHealed ? untrimmed.map((partition) => finalReadOf(cluster, partition)) : [];
  if (isHealed) {
    checkDisks(context);
    await succeed('read');
  }
  checkHistories(context, finals);
  checkProgress?.();
  if (world.violations.length > 0) return;

  world.count(scenario.epilogue);
  if (scenario.epilogue === 'minority down') {
    const random = world.randomOf('epilogue');
    const machine = random.of(cluster.machines);
    const how = random.unit();
    const peers = scenario.nodeIds.filter((id) => id !== machine.id);
    if (how < 0.25) isolate(cluster, machine);
    else if (how < 0.5) cluster.network.cut(linksBetween([machine.id], peers));
    else await machine.shutDown();
    if (await succeed('write', FAILOVER_MS))
      await Promise.all(readers.map((one) => one.check('I16', FAILOVER_MS)));
  } else if (scenario.epilogue === 'no epilogue') {
    for (const workload of workloads) await workload.epilogue?.();
  } else if (scenario.epilogue === 'restore of all') {
    await Promise.all(workloads.map((workload) => workload.close()));
    const random = world.randomOf('backups');
    const backups = new Map([...injector.snapshots].map(([machine, all]) => [machine, random.of(all)]));
    await checkRestore(context, (machine) => backups.get(machine) as Snapshot);
  } else {
    await Promise.all(workloads.map((workload) => workload.close()));
    cluster.observeWith(new Monitors(cluster));
    await EPILOGUES[scenario.epilogue](cluster);
  }
}

function readersOf(context: WorkloadContext): ReaderWorkload[] {
  const { simulation, partitions, hasAllReaders } = context.cluster.scenario;
  const random = context.cluster.world.randomOf('tails');
  if (hasAllReaders)
    return [
      new TailWorkload(context, { partition: random.of(partitions) }),
      new TailWorkload(context, { partition: random.of(partitions), consistency: 'ONE' }),
      new TailWorkload(context, {}),
      mirrorWorkload(context, random.of(partitions)),
      mirrorWorkload(context),
    ];
  return ['records', 'serial'].includes(simulation) && random.chance(0.5)
    ? [new TailWorkload(context, { partition: partitions[0] })]
    : [];
}

function workloadsOf(context: WorkloadContext): Workload[] {
  const { simulation, clients, node, members } = context.cluster.scenario;
  const Kind = simulation === 'partitions' ? PartitionsWorkload : RecordsWorkload;
  return [
    ...(OWN_CLIENTS[simulation]?.(context) ??
      Array.from({ length: clients }, (_, i) => new Kind(i + 1, context))),
    ...(simulation === 'retention' ? [retentionWorkload(context), expiryWorkload(context)] : []),
    ...(simulation === 'controls' ? [new ControlsWorkload(context)] : []),
    ...(simulation === 'proof'
      ? [new VerificationWorkload(context), new HealingHistoryWorkload(context)]
      : []),
    ...(simulation === 'rules' ? [rulesWorkload(context)] : []),
    ...(simulation === 'consumers' ? [new ConsumersWorkload(context)] : []),
    ...(simulation === 'groups' ? [new GroupsWorkload(context)] : []),
    ...(simulation === 'search' ? [1, 2, 3].map((i) => new SearchWorkload(clients + i, context)) : []),
    ...(node.access === 'tokens' ? [new TokensWorkload(context)] : []),
    ...(members === undefined ? [] : [1, 2].map((i) => new MembersWorkload(i, members, context))),
  ];
}

function unrecovered({ members }: Cluster, injector: FaultInjector): string | undefined {
  const waiting = members.find(({ isRunning, disk }) => !isRunning || !disk.isInSync);
  if (waiting !== undefined) return `${waiting.id} is not in sync`;
  return injector.isQuiet ? undefined : 'a fault has not ended';
}

async function unconverged({ cluster, monitors }: WorkloadContext): Promise<string | undefined> {
  const difference =
    monitors.membership.difference() ?? monitors.catalog.difference() ?? differenceOf(cluster);
  if (difference === undefined || cluster.scenario.healing !== 'hints alone') return difference;
  // A fast-path write with an unknown outcome is not on its coordinator, and leaves a repair job instead of a hint.
  // That job may run before the write has reached a replica.
  const jobs = cluster.machines.flatMap(({ disk }) => disk.flushed.jobs());
  const isInDoubt = (record: LedgerRecord): boolean =>
    record.acknowledgedMs === Number.POSITIVE_INFINITY &&
    cluster.machines.some(
      ({ node, disk }) => node?.replica.incarnation === record.version.origin && !disk.holds(record),
    );
  for (const partitionId of cluster.scenario.partitions)
    if (
      monitors.ledger.all(partitionId).some(isInDoubt) ||
      jobs.some(({ partition }) => partition === partitionId)
    )
      await cluster.machines[0]?.node?.service.trigger({ partitionId }).catch(() => {});
  return difference;
}
