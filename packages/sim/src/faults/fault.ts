import type { Cluster } from '../cluster/cluster.ts';
import { Disk } from '../cluster/disk.ts';
import type { Machine } from '../cluster/machine.ts';
import type { Link } from '../world/network.ts';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';

export interface FaultContext {
  readonly cluster: Cluster;
  /** The random stream of this fault. */
  readonly random: Random;
  /** The randomly chosen machine that the fault targets. */
  readonly machine: Machine;
  /** Earlier states of each machine's disk, the oldest first. */
  readonly snapshots: ReadonlyMap<Machine, readonly Snapshot[]>;
  /** Resolves when the fault is to end. */
  readonly over: Promise<void>;
  /** Waits for a moment at which the fault can begin. Resolves with false if the run heals first. */
  when(isPossible: () => boolean): Promise<boolean>;
  /** Counts and traces the fault, and starts the timer that resolves `over`. */
  begin(): void;
  /** Runs a task during which no other fault is active. */
  exclusively(task: () => Promise<void>): Promise<void>;
}

export interface Snapshot {
  readonly disk: Disk;
  readonly takenMs: number;
}

/** Injects one fault. Resolves when the fault has ended. */
export type Fault = (context: FaultContext) => Promise<void>;

/** Applies a change, and undoes it when the fault ends. */
export async function lasting({ begin, over }: FaultContext, apply: () => () => void): Promise<void> {
  begin();
  const undo = apply();
  await over;
  undo();
}

/** Returns the links in both directions between two sets of hosts. */
export function linksBetween(here: readonly string[], there: readonly string[]): Link[] {
  return here.flatMap((a) => there.flatMap((b): Link[] => [`${a}>${b}`, `${b}>${a}`]));
}

/** The connections that one set of hosts opens to another. */
export function connectionsFrom(here: readonly string[], there: readonly string[]): Link[] {
  return here.flatMap((a) => there.map((b): Link => `${a}=>${b}`));
}

/** Returns the links between a machine and all other nodes and clients. */
export function linksOf({ scenario, clientHosts }: Cluster, { id }: Machine): Link[] {
  return linksBetween([id], [...scenario.nodeIds.filter((other) => other !== id), ...clientHosts]);
}

/** Cuts a machine off from all nodes and clients. Returns a function that reconnects it. */
export function isolate(cluster: Cluster, machine: Machine): () => void {
  return cluster.network.cut(linksOf(cluster, machine));
}

/**
 * Whether a fault may stop or pause this machine. At most two members are out at once, or hardly any write would be
 * acknowledged.
 */
export function canTakeOut({ members }: Cluster, machine: Machine): boolean {
  return machine.isRunning && members.filter(({ isRunning }) => !isRunning).length < 2;
}

export function snapshotOf(world: World, { disk, clock }: Machine): Snapshot {
  return { disk: new Disk(world, disk), takenMs: Math.floor(world.trueMs + clock.offsetMs) };
}
