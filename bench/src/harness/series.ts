/** Collects one figure per round for each measurement and contender, and compares the first two contenders. */
import { spreadOf } from './statistics.ts';
import type { Row } from './table.ts';

/** Figures by the name of their measurement. */
export type Figures = Record<string, number>;

export class Series {
  readonly #contenders: readonly string[];
  readonly #figures = new Map<string, Map<string, number[]>>();

  constructor(contenders: readonly string[]) {
    this.#contenders = contenders;
  }

  add(measurement: string, contender: string, figure: number): void {
    const byContender = this.#figures.getOrInsertComputed(measurement, () => new Map<string, number[]>());
    byContender.set(contender, [...(byContender.get(contender) ?? []), figure]);
  }

  addAll(contender: string, figures: Figures): void {
    for (const [measurement, figure] of Object.entries(figures)) this.add(measurement, contender, figure);
  }

  /** The first contender's figure divided by the second's, for each round. */
  ratios(measurement: string): number[] {
    const [first = [], second = []] = this.#contenders.map((name) =>
      this.#figures.get(measurement)?.get(name),
    );
    return second.map((figure, round) => (first[round] ?? Number.NaN) / figure);
  }

  rows(): Row[] {
    return Array.from(this.#figures, ([measurement, byContender]) => ({
      labels: { measurement },
      samples: [...byContender.values()].flat().length,
      figures: {
        ...Object.fromEntries(this.#contenders.map((name) => [name, spreadOf(byContender.get(name) ?? [])])),
        ...(this.#contenders.length > 1 && { ratio: spreadOf(this.ratios(measurement)) }),
      },
    }));
  }
}
