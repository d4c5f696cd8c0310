/** Notices when a trim or a purge has removed records that a tail had not delivered yet. */

/** Counters whose records a tail may have missed. */
export interface TailGap {
  readonly partition: string;
  /** `trim`: retention, a trim or a drop removed records. `purge`: deletions of keys were removed. */
  readonly cause: 'trim' | 'purge';
  /** Both are inclusive. */
  readonly from: number;
  readonly to: number;
}

interface Watermarks {
  readonly trimmedTo?: number | undefined;
  readonly purgedTo?: number | undefined;
}

export class TailGaps {
  readonly #partition: string;
  #known: { seenTo: number; purgedTo: number } | undefined;
  /** A tail from 'start', or from an earlier release's cursor, has no gap before its first record. */
  #hasBegun: boolean;

  constructor(partition: string, known?: { seenTo: number; purgedTo: number }) {
    this.#partition = partition;
    this.#known = known;
    this.#hasBegun = known !== undefined;
  }

  /** The highest counter that was delivered, reported as a gap, or used before the tail began. */
  get seenTo(): number | undefined {
    return this.#known?.seenTo;
  }

  get purgedTo(): number | undefined {
    return this.#known?.purgedTo;
  }

  delivered(counter: number): void {
    this.#hasBegun = true;
    if (this.#known !== undefined && counter > this.#known.seenTo) this.#known.seenTo = counter;
  }

  /** Takes a page's watermarks, before its records. Returns each gap once. Earlier releases send none. */
  before({ trimmedTo, purgedTo }: Watermarks): TailGap[] {
    if (trimmedTo === undefined || purgedTo === undefined) return [];
    const known = (this.#hasBegun ? this.#known : undefined) ?? { seenTo: trimmedTo, purgedTo };
    this.#known = { seenTo: Math.max(known.seenTo, trimmedTo), purgedTo: Math.max(known.purgedTo, purgedTo) };
    const partition = this.#partition;
    const gaps: TailGap[] = [
      { partition, cause: 'trim', from: known.seenTo + 1, to: trimmedTo },
      { partition, cause: 'purge', from: Math.max(this.#known.seenTo, known.purgedTo) + 1, to: purgedTo },
    ];
    return gaps.filter(({ from, to }) => from <= to);
  }
}
