/** Exponential backoff: the delay doubles with each failure, and half of it is random jitter. */

export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** The delay after `failures` failures (at least 1). `random` is in [0, 1). */
export function backoffMs({ firstMs, maxMs }: Backoff, failures: number, random: number): number {
  return Math.min(firstMs * 2 ** (failures - 1), maxMs) * (0.5 + random / 2);
}
