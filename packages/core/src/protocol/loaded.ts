/** The result of storing records that already have versions, from a backup or an export. */

export interface Loaded {
  readonly added: number;
  /**
   * `trimmedTo` and `fencedTo` are the trim watermark and the fence at or below which the replicas rejected records.
   * Each is 0 if it caused no rejection.
   */
  readonly trimmedTo: number;
  readonly fencedTo: number;
}

export const NOTHING_LOADED: Loaded = { added: 0, trimmedTo: 0, fencedTo: 0 };

export function sumOfLoads(a: Loaded, b: Loaded): Loaded {
  return {
    added: a.added + b.added,
    trimmedTo: Math.max(a.trimmedTo, b.trimmedTo),
    fencedTo: Math.max(a.fencedTo, b.fencedTo),
  };
}
