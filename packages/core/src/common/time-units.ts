type Unit = 'ms' | 's' | 'm' | 'h' | 'd' | 'w' | 'y';

/** The units of durations such as `15m`, in milliseconds and in ascending order. Each syntax says which it allows. */
export const UNITS_MS: Readonly<Record<Unit, number> & Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
  y: 31_536_000_000,
};
