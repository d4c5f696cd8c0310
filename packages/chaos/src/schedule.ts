/**
 * Generates a fault schedule from a seed. Faults overlap, so that a node can die while another is isolated.
 * But for at least half of any prefix of the run, two nodes are up, connected and recovered, because a run in
 * which nothing succeeds proves nothing.
 */

import { Seeded } from '@mendlog/engine/conformance';
import { canProgress, type Fault, type FaultKind, NODE_IDS, occupies } from './fault.ts';

/** How long the start of a run stays free of faults, while the clients discover the nodes. */
const CALM_MS = 500;
/** Time allowed for nodes to reconnect after a fault. A missing heartbeat is detected after 1.5 s. */
const RECOVERY_MS = 1500;
const SPELL_MS = 8000;
const TRIES_MAX = 20;
/** Maximum faults per schedule; far more than a day-long run has. */
const FAULTS_MAX = 100_000;

const WEIGHTS: Readonly<Record<FaultKind, number>> = {
  kill: 4,
  restart: 3,
  'kill-all': 1,
  wipe: 2,
  restore: 2,
  rollback: 2,
  stop: 3,
  isolate: 4,
  refuse: 2,
  split: 5,
  'one-way': 3,
  slow: 2,
  throttle: 2,
  'no-dial': 2,
  clock: 4,
  disk: 3,
  'hung-disk': 2,
  'slow-disk': 2,
  twin: 2,
};
/** The faults that last longer than others, because they show only once a queue has filled. */
const GRADUAL: readonly FaultKind[] = ['throttle', 'hung-disk', 'slow-disk'];
const SECOND_MS = 1000;
const HOUR_MS = 3_600_000;
/** The offsets of clock faults, ranging from a month's worth of clock drift to a wrong date. */
const CLOCK_SHIFTS_MS = [5 * SECOND_MS, 2 * 60 * SECOND_MS, 4 * HOUR_MS, 72 * HOUR_MS];
/**
 * Only one node's clock is ever wrong by more than the retention period of a run. If a majority's were, keys would
 * rightly count as expired (I43).
 */
const shiftMaxOf = (node: string): number => (node === 'node3' ? 72 : 12) * HOUR_MS;

export function randomSchedule(seed: number, lengthMs: number, kinds: readonly FaultKind[]): Fault[] {
  const seeded = new Seeded(seed);
  const faults: Fault[] = [];
  if (kinds.length === 0) return faults;
  for (let nowMs = CALM_MS; nowMs < lengthMs && faults.length < FAULTS_MAX;) {
    const fault = nextFault(seeded, faults, { nowMs, lengthMs, kinds });
    if (fault === undefined) nowMs += RECOVERY_MS;
    else {
      faults.push(fault);
      // One in three faults overlaps with the next.
      const overlaps = seeded.below(3) === 0;
      nowMs += overlaps ? seeded.between(0, fault.forMs) : fault.forMs + seeded.between(100, 2000);
    }
  }
  return faults;
}

/** One fault of each kind in sequence. The schedule depends only on the arguments. */
export function oneOfEach(lengthMs: number, kinds: readonly FaultKind[]): Fault[] {
  const eachMs = Math.floor((lengthMs - CALM_MS) / kinds.length);
  return kinds.map((kind, i) => ({
    ...subjectOf(new Seeded(i), kind),
    kind,
    atMs: CALM_MS + i * eachMs,
    forMs: Math.floor(eachMs * 0.6),
  }));
}

/**
 * Drops the faults that begin in every other period of SPELL_MS. A membership change waits until all nodes are up, so
 * it needs such calm periods.
 */
export function withCalmSpells(faults: readonly Fault[]): Fault[] {
  return faults.filter(({ atMs }) => Math.floor(atMs / SPELL_MS) % 2 === 1);
}

/** Draws the next random fault. Returns undefined if no candidate is compatible with the earlier faults. */
function nextFault(
  seeded: Seeded,
  faults: readonly Fault[],
  { nowMs, lengthMs, kinds }: { nowMs: number; lengthMs: number; kinds: readonly FaultKind[] },
): Fault | undefined {
  const weights = kinds.map((kind) => [kind, WEIGHTS[kind]] as const);
  for (let i = 0; i < TRIES_MAX; i++) {
    const kind = seeded.weighted(weights);
    const wantedMs =
      kind === 'kill-all'
        ? seeded.between(100, 1000)
        : seeded.between(300, GRADUAL.includes(kind) ? 8000 : 4000);
    const forMs = Math.min(wantedMs, lengthMs - nowMs);
    const fault = { ...subjectOf(seeded, kind), kind, atMs: nowMs, forMs };
    if (faults.some((other) => conflicts(other, fault))) continue;
    if (blockedMs([...faults, fault]) <= (nowMs + forMs) / 2) return fault;
  }
  return undefined;
}

/** Chooses the nodes and the severity of a fault. */
export function subjectOf(seeded: Seeded, kind: FaultKind): Omit<Fault, 'kind' | 'atMs' | 'forMs'> {
  if (kind === 'kill-all') return { nodes: NODE_IDS };
  const first = seeded.of(NODE_IDS);
  const nodes = [first];
  switch (kind) {
    case 'slow':
      return { nodes, delayMs: seeded.between(10, 300) };
    case 'throttle':
      return { nodes, bitsPerSecond: 1e6 * seeded.between(1, 10) };
    case 'clock':
      return { nodes, shiftMs: Math.min(seeded.of(CLOCK_SHIFTS_MS), shiftMaxOf(first)) * seeded.of([1, -1]) };
    case 'disk': {
      const refusal = {
        error: seeded.of(['EIO', 'ENOSPC', 'EDQUOT'] as const),
        file: seeded.of(['data.mdb', 'journal', 'journal', 'segment'] as const),
        what: seeded.of(['pages', 'flush', 'head'] as const),
        isOnce: seeded.percent(50),
      };
      return { nodes, refusal };
    }
    case 'twin':
      return { nodes, folder: seeded.of(['the same folder', 'an empty folder'] as const) };
    case 'split':
    case 'one-way':
      return { nodes: [first, seeded.of(NODE_IDS.filter((node) => node !== first))] };
    default:
      return { nodes };
  }
}

/** Whether two faults would affect the same process at once, such as a kill and a pause, which is not allowed. */
function conflicts(earlier: Fault, fault: Fault): boolean {
  if (earlier.atMs + earlier.forMs < fault.atMs) return false;
  return fault.nodes.some((node) => occupies(earlier, node) && occupies(fault, node));
}

/** Total time without a quorum, including the recovery time after each fault. */
export function blockedMs(faults: readonly Fault[]): number {
  const edges = faults.flatMap(({ atMs, forMs }) => [atMs, atMs + forMs + RECOVERY_MS]).sort((a, b) => a - b);
  let sum = 0;
  for (const [i, fromMs] of edges.entries()) {
    const toMs = edges[i + 1] ?? fromMs;
    const active = faults.filter(({ atMs, forMs }) => atMs <= fromMs && fromMs < atMs + forMs + RECOVERY_MS);
    if (toMs > fromMs && !canProgress(active)) sum += toMs - fromMs;
  }
  return sum;
}
