/** Medians of the rounds, and which system leads by them. */
import { OURS, type Round, type Row } from './results.js';

export type Figure = 'perSecond' | 'p50Ms' | 'p99Ms';

/** Fraction of the offered rate that counts as keeping up. Window edges add some noise. */
const KEPT_UP_SHARE = 0.95;

export interface Spread {
  readonly median: number;
  readonly lowest: number;
  readonly highest: number;
}

export interface Lead {
  readonly peer: Row;
  readonly figure: Figure;
  readonly theirs: number;
  readonly ours: number;
  /** The peer's worst round is better than our best. */
  readonly isClear: boolean;
}

export function spreadOf({ rounds }: Row, figure: keyof Round): Spread {
  // A window in which nothing was acknowledged has the worst latency, not the best.
  const sorted = rounds
    .map((round) => (round.perSecond === 0 && figure.endsWith('Ms') ? Infinity : round[figure]))
    .sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const median = ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
  return { median, lowest: Math.min(...sorted), highest: Math.max(...sorted) };
}

/** Every figure in which another system's median beats ours, under the same load and access path. */
export function leadsOfPeers(rows: readonly Row[]): Lead[] {
  return rows
    .filter(({ system }) => system === OURS)
    .flatMap((our) =>
      rows
        .filter(({ system, door }) => system !== OURS && door === our.door)
        .filter(({ load }) => load.kind === our.load.kind && load.calls === our.load.calls)
        .flatMap((peer) => figuresOf(our).flatMap((figure) => leadIn(figure, peer, our))),
    );
}

/** Throughput is not compared if Mendlog keeps up with the offered rate. */
function figuresOf(our: Row): Figure[] {
  const keptUp =
    our.load.kind === 'rate' && spreadOf(our, 'perSecond').median >= KEPT_UP_SHARE * our.load.calls;
  return keptUp ? ['p50Ms', 'p99Ms'] : ['perSecond', 'p50Ms', 'p99Ms'];
}

function leadIn(figure: Figure, peer: Row, our: Row): Lead[] {
  const [theirs, ours] = [spreadOf(peer, figure), spreadOf(our, figure)];
  const [higher, lower] = figure === 'perSecond' ? [theirs, ours] : [ours, theirs];
  if (higher.median <= lower.median) return [];
  return [{ peer, figure, theirs: theirs.median, ours: ours.median, isClear: higher.lowest > lower.highest }];
}
