/** Medians of the rounds, and which system leads by them. */
import { type Spread, spreadOf } from '../harness/statistics.ts';
import { OURS, type Round, type Row } from './results.ts';

export type Figure = 'perSecond' | 'p50Ms' | 'p99Ms';

/** Fraction of the offered rate that counts as keeping up. Window edges add some noise. */
const KEPT_UP_SHARE = 0.95;

export interface Lead {
  readonly other: Row;
  readonly figure: Figure;
  readonly theirs: number;
  readonly ours: number;
  /** The other's worst round is better than our best. */
  readonly isClear: boolean;
}

export function spreadOfRounds({ rounds }: Row, figure: keyof Round): Spread {
  // A window in which nothing was acknowledged has the worst latency, not the best.
  return spreadOf(
    rounds.map((round) => (round.perSecond === 0 && figure.endsWith('Ms') ? Infinity : round[figure])),
  );
}

/** Every figure in which another system's median beats ours, under the same load and access path. */
export function leadsOfOthers(rows: readonly Row[]): Lead[] {
  return rows
    .filter(({ system }) => system === OURS)
    .flatMap((our) =>
      rows
        .filter(({ system, accessPath }) => system !== OURS && accessPath === our.accessPath)
        .filter(({ load }) => load.kind === our.load.kind && load.calls === our.load.calls)
        .flatMap((other) => figuresOf(our).flatMap((figure) => leadIn(figure, other, our))),
    );
}

/** Throughput is not compared if Mendlog keeps up with the offered rate. */
function figuresOf(our: Row): Figure[] {
  const keptUp =
    our.load.kind === 'rate' && spreadOfRounds(our, 'perSecond').median >= KEPT_UP_SHARE * our.load.calls;
  return keptUp ? ['p50Ms', 'p99Ms'] : ['perSecond', 'p50Ms', 'p99Ms'];
}

function leadIn(figure: Figure, other: Row, our: Row): Lead[] {
  const [theirs, ours] = [spreadOfRounds(other, figure), spreadOfRounds(our, figure)];
  const [higher, lower] = figure === 'perSecond' ? [theirs, ours] : [ours, theirs];
  if (higher.median <= lower.median) return [];
  return [
    { other, figure, theirs: theirs.median, ours: ours.median, isClear: higher.lowest > lower.highest },
  ];
}
