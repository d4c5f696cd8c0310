/**
 * The reference model of a combined run: the records that a partition has acknowledged, and those a reader has seen.
 */
import { isDeepStrictEqual } from 'node:util';
import type { TailGap } from '@mendlog/client';

export interface Line {
  readonly n: number;
  readonly level: 'info' | 'error';
  readonly stack?: string;
}

/** The counter that the partition assigned to each acknowledged record, keyed by the record's `Line.n`. */
export type Acknowledged = ReadonlyMap<number, number>;

export function lineOf(n: number): Line {
  const line = { n, level: n % 50 === 0 ? 'error' : 'info' } as const;
  return n % 2999 === 0 ? { ...line, stack: `at frame ${n}\n`.repeat(6000) } : line;
}

export class Reading {
  readonly #seen = new Set<number>();
  #gaps: Pick<TailGap, 'from' | 'to'>[] = [];
  #altered: Line | undefined;

  add(line: Line | undefined): void {
    if (line === undefined) return;
    if (isDeepStrictEqual(line, lineOf(line.n))) this.#seen.add(line.n);
    else this.#altered = line;
  }

  /** Records that a trim was reported to the reader, so the records in the gap may be missing. */
  excuse(gap: Pick<TailGap, 'from' | 'to'>): void {
    this.#gaps.push(gap);
  }

  /**
   * Describes an altered or missing record. Returns undefined if each acknowledged record was read intact or trimmed.
   */
  problemWith(acknowledged: Acknowledged): string | undefined {
    if (this.#altered !== undefined)
      return `got an altered record: ${JSON.stringify(this.#altered).slice(0, 200)}`;
    const missing: number[] = [];
    for (const [n, counter] of acknowledged)
      if (!this.#seen.has(n) && !this.#gaps.some(({ from, to }) => from <= counter && counter <= to))
        missing.push(counter);
    if (missing.length === 0) return undefined;
    return `missed ${missing.length} of ${acknowledged.size} acknowledged records, with counters from ${missing[0]} to ${missing.at(-1)}`;
  }

  /**
   * Frees what is tracked for records with `n` below `belowNumber`, and for gaps up to `upToCounter`. Call it once
   * those records will not be checked again.
   */
  forget(belowNumber: number, upToCounter: number): void {
    for (const n of this.#seen) if (n < belowNumber) this.#seen.delete(n);
    this.#gaps = this.#gaps.filter(({ to }) => to > upToCounter);
  }
}
