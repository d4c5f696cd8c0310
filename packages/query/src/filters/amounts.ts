/** Durations and sizes in the text of a query. */

const DAY_MS = 86_400_000;
const UNITS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: DAY_MS,
  w: 7 * DAY_MS,
  y: 365 * DAY_MS,
  KB: 1e3,
  MB: 1e6,
  GB: 1e9,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
};

export const DURATION = String.raw`(?:\d+(?:\.\d+)?(?:ms|[smhdwy]))+`;

/** Parses a number, a duration such as `1h30m` into milliseconds, or a size such as `10MB` into bytes. */
export function amountOf(text: string): number {
  let total = 0;
  for (const [, digits, unit = ''] of text.matchAll(/([\d.]+)([a-z]*)/gi))
    total += Number(digits) * (UNITS[unit] ?? 1);
  return text.startsWith('-') ? -total : total;
}
