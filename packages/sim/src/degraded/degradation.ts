/**
 * Chooses the scenario of a `degraded` run from its seed: one lasting fault of one node, the victim, in a cluster with
 * default settings.
 */
import { preferenceList } from '@mendlog/core';
import type { Random } from '../world/random.ts';

/**
 * The kinds of lasting fault, indexed by the seed modulo their number. `no fault` is a control, which shows that the
 * checks can pass.
 */
export const LASTING_FAULTS = [
  'no fault',
  'hung disk',
  'cannot dial out (refused)',
  'slow link (hints)',
  'slow link (empty disk)',
  'disk 100 times slower',
  'cannot dial out (dropped)',
  'cannot be dialled (refused)',
  'cannot be dialled (dropped)',
  'far replica',
  'frozen node',
  'cut off from peers',
  'bridged partition',
  'link collapses',
] as const;
export type LastingFaultKind = (typeof LASTING_FAULTS)[number];

export interface Degradation {
  readonly kind: LastingFaultKind;
  readonly victim: string;
  /** The other nodes, in random order. */
  readonly healthy: readonly string[];
  /**
   * The partitions of the run. The victim is the first replica of `led`, and a later one of `followed`. `backlog` takes
   * the bulk writes that load a slow link.
   */
  readonly partitions: { readonly led: string; readonly followed: string; readonly backlog: string };
  readonly comparesMedians: boolean;
  /**
   * Whether a fault that drops packets affects one direction of all connections between the victim and its peers,
   * instead of the connections that one side opens.
   */
  readonly dropsOneWay: boolean;
  /** Whether a `frozen node` run consists of short pauses of each node in turn, instead of one long freeze. */
  readonly pausesBriefly: boolean;
}

const NAMES_MAX = 1000;

export function degradationOf(
  random: Random,
  nodeIds: readonly string[],
  replicationFactor: number,
): Degradation {
  const kind = LASTING_FAULTS[random.seed % LASTING_FAULTS.length] ?? 'no fault';
  const isOdd = Math.floor(random.seed / LASTING_FAULTS.length) % 2 === 1;
  const left = [...nodeIds];
  const [victim = '', ...healthy] = nodeIds.flatMap(() => left.splice(random.below(left.length), 1));
  const withVictimAt = (rank: number, prefix: string): string => {
    for (let i = 0, first = random.below(100); i < NAMES_MAX; i++) {
      const name = `${prefix}-${first + i}`;
      if (preferenceList(name, nodeIds, replicationFactor).primaries[rank] === victim) return name;
    }
    throw new Error(`no partition has ${victim} as replica ${rank}`);
  };
  const partitions = {
    led: withVictimAt(0, 'strict-led'),
    followed: withVictimAt(random.of([1, 1, 2]), 'strict-followed'),
    backlog: withVictimAt(random.below(replicationFactor), 'backlog'),
  };
  return {
    kind,
    victim,
    healthy,
    partitions,
    comparesMedians: kind === 'far replica' || (kind === 'no fault' && random.chance(0.3)),
    dropsOneWay: isOdd,
    pausesBriefly: kind === 'frozen node' && isOdd,
  };
}

/**
 * Chooses how long the fault lasts and how long clients pause between calls. Calls make up most of the cost of a run,
 * so only the runs that need a high load get one.
 */
export function loadOf(
  { kind, comparesMedians, pausesBriefly }: Degradation,
  random: Random,
): { durationMs: number; thinkMsMax: number } {
  const isBusy = random.chance(kind === 'hung disk' ? 0.5 : 0.05);
  if (comparesMedians) return { durationMs: 6000, thinkMsMax: 60 };
  if (pausesBriefly) return { durationMs: 8000, thinkMsMax: random.of([40, 80, 150]) };
  // Enough commits to fill the queues in front of the disk.
  if (isBusy && kind === 'hung disk') return { durationMs: 20_000, thinkMsMax: 80 };
  if (isBusy) return { durationMs: 7000, thinkMsMax: 40 };
  // The long runs show slow flapping.
  return random.chance(0.1)
    ? { durationMs: 20_000, thinkMsMax: 400 }
    : { durationMs: 5000, thinkMsMax: random.of([150, 400]) };
}
