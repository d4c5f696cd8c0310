/** Checks a time layout, and reduces it to the directives that crates/search reads. */
import { badFormat } from './bad-format.ts';

const SYNONYMS: Readonly<Record<string, string>> = {
  F: '%Y-%m-%d',
  T: '%H:%M:%S',
  e: '%d',
  B: '%b',
  A: '%a',
  N: '%f',
  Z: '%z',
};
const PARTS = {
  year: 'Yy',
  month: 'mb',
  day: 'd',
  hour: 'HI',
  minute: 'M',
  second: 'S',
  fraction: 'fL',
  'AM or PM': 'p',
};
const CODES = [...'YymbdaHIpMSfLz%'];

/** Returns the layout with its synonyms expanded, such as `%F` to `%Y-%m-%d`. Throws BAD_REQUEST. */
export function parseTimeLayout(text: string): string {
  const layout = text
    .trim()
    .replace(/(?:\s|\\t)+/g, ' ')
    .replace(/%[-:]?(.)/g, (_, code: string) => SYNONYMS[code] ?? `%${code}`);
  if (layout === '%s') return layout;
  const codes = [...layout.matchAll(/%(.?)/gu)].map(([, code = '']) => code);
  const count = (wanted: string): number => codes.filter((code) => wanted.includes(code)).length;
  const unknown = codes.find((code) => !CODES.includes(code));
  if (unknown !== undefined)
    throw badFormat(`the time layout cannot have %${unknown}; use %${CODES.join(' %')}, or %s alone`);
  for (const [part, own] of Object.entries(PARTS))
    if (count(own) > 1)
      throw badFormat(`the time layout has the ${part} twice (%m is the month, and %M the minute)`);
  if (count(PARTS.month) === 0 || count(PARTS.day) === 0)
    throw badFormat(
      'the time layout needs a month and a day in the notation of strptime, as in "%d/%m/%Y %H:%M:%S"',
    );
  if (count('I') !== count('p'))
    throw badFormat('the time layout needs %I and %p together, or %H without them');
  return layout;
}
