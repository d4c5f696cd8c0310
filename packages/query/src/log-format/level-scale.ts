/** Parses the level scale of a log format. */
import { badFormat } from './bad-format.ts';

/** The levels of the common scale, the lowest first. */
export const LEVELS: readonly string[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
const SCALES = {
  syslog: '0..2=fatal,3=error,4=warn,5..6=info,7=debug',
  pino: '10..19=trace,20..29=debug,30..39=info,40..49=warn,50..59=error,60..69=fatal',
  python: '1..9=trace,10..19=debug,20..29=info,30..39=warn,40..49=error,50..59=fatal',
  opentelemetry: '1..4=trace,5..8=debug,9..12=info,13..16=warn,17..20=error,21..24=fatal',
};

/** Returns the first value, the last value and the level of each entry of a scale. Throws BAD_REQUEST. */
export function parseLevelScale(scale: string): [string, string, string][] {
  const list = Object.entries(SCALES).find(([name]) => name === scale.toLowerCase())?.[1] ?? scale;
  return list.split(',').map((entry) => {
    const [value, level, excess] = entry.split('=').map((part) => part.trim());
    if (!value || !level || excess !== undefined)
      throw badFormat(
        `the level scale must be ${Object.keys(SCALES).join(', ')}, or a list such as "0=debug,1..2=info,E=error"`,
      );
    if (!LEVELS.includes(level.toLowerCase()))
      throw badFormat(`the level scale has ${level}, but the levels are ${LEVELS.join(', ')}`);
    if (!/\.\.|^\d+-\d+$/.test(value)) return [value, value, level];
    const [, first, last] = /^(-?\d{1,15})\.\.(-?\d{1,15})$/.exec(value) ?? [];
    if (first === undefined || last === undefined || Number(first) > Number(last))
      throw badFormat(`${value} in the level scale is not a range of integers such as 500..599`);
    return [first, last, level];
  });
}
