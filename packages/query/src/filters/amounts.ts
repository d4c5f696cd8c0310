/** Durations and sizes in the text of a query. */
import { UNITS_MS } from '@mendlog/core';

const UNITS_BYTES: Readonly<Record<string, number>> = {
  KB: 1e3,
  MB: 1e6,
  GB: 1e9,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
};

export const DURATION = String.raw`(?:\d+(?:\.\d+)?(?:ms|[smhdwy]))+`;

/** Parses a number, a duration such as `1h30m` into milliseconds or nanoseconds, or a size such as `10MB` into bytes. */
export function amountOf(text: string, inNanoseconds = false): number {
  let total = 0;
  for (const [, digits, unit = ''] of text.matchAll(/([\d.]+)([a-z]*)/gi))
    total += Number(digits) * ((UNITS_MS[unit] ?? 0) * (inNanoseconds ? 1e6 : 1) || (UNITS_BYTES[unit] ?? 1));
  return text.startsWith('-') ? -total : total;
}

/** Writes the numbers of LogsQL, such as `1_000`, `0xff` and `inf`, in plain digits. Other text stays as it is. */
export function plainNumber(text: string): string {
  if (/^[+-]?inf$/i.test(text)) return text.replace(/\+?inf/i, '1e308');
  const joined = /^-?(?:0x[\da-f_]+|\d[\d_.]*[a-z]*)$/i.test(text) ? text.replaceAll('_', '') : text;
  const [, sign, digits] = /^(-?)(0x[\da-f]+|0o[0-7]+|0b[01]+)$/.exec(joined) ?? [];
  return digits === undefined ? joined : `${sign}${BigInt(digits)}`;
}
