/** Checks a log format, and lists it as crates/search/src/format/custom.rs reads it. */
import { LOG_FORMAT_LENGTHS_MAX, type LogFormat } from '@mendlog/core/cluster';
import { badFormat } from './bad-format.js';
import { parseLevelScale } from './level-scale.js';
import { parseLinePattern } from './line-pattern.js';
import { parseTimeLayout } from './time-layout.js';

export interface CompiledFormat {
  /** What it reads in a line. */
  readonly reads: { readonly pattern: boolean; readonly time: boolean; readonly level: boolean };
  readonly ignoresText: boolean;
  readonly parts: readonly (number | string)[];
  /**
   * Adds the name `_format` to each row, and `_fit` with the bits 1, 2 and 4 if the pattern, the time and the level were
   * found, and 8 if the time has no zone and its envelope reveals none.
   */
  readonly reports?: boolean;
}

const TIME_FIELDS = ['_time', 'time', 'timestamp', '@timestamp', 'ts', 'datetime', 'Time', 'Timestamp'];
const LEVEL_FIELDS = [
  '_level',
  'level',
  'Level',
  'lvl',
  'loglevel',
  'logLevel',
  'log_level',
  'log.level',
  'levelno',
  'severity',
];

/** Throws BAD_REQUEST. */
export function compileFormat(format: LogFormat): CompiledFormat {
  checkTexts(format);
  return compiled(format);
}

/** Also reports how each line was read, with a format or without one. */
export function reportingFormat(format: CompiledFormat = compiled({})): CompiledFormat {
  return { ...format, reports: true };
}

function compiled(format: LogFormat): CompiledFormat {
  const { pattern, timeField, timeLayout, levelField, levelScale } = format;
  const { names, literals } = pattern === undefined ? { names: [], literals: [] } : parseLinePattern(pattern);
  // Beside a date, a time is only the time of day.
  const whole = names.filter((name) => name !== 'time' || !names.includes('date'));
  const timeFields = fieldsOf(timeField, whole, TIME_FIELDS) ?? (timeLayout ? TIME_FIELDS : []);
  const levelFields = fieldsOf(levelField, names, LEVEL_FIELDS) ?? (levelScale ? LEVEL_FIELDS : []);
  const scale = levelScale === undefined ? [] : parseLevelScale(levelScale);
  return {
    reads: { pattern: names.length > 0, time: timeFields.length > 0, level: levelFields.length > 0 },
    ignoresText: format.textFields === 'off',
    parts: [
      literals[0] ?? '',
      names.length,
      ...names.flatMap((name, i) => [name, literals[i + 1] ?? '']),
      timeLayout === undefined ? '' : parseTimeLayout(timeLayout),
      ...[timeFields, levelFields, scale].flatMap((list) => [list.length, ...list.flat()]),
    ],
  };
}

/** The field that the format names, or else the one in its pattern that has a usual name. */
function fieldsOf(
  named: string | undefined,
  inPattern: readonly string[],
  usual: readonly string[],
): string[] | undefined {
  const found = usual.find((name) => inPattern.includes(name));
  if (named !== undefined && found?.startsWith('_') && named !== found)
    throw badFormat(`both <${found}> in the pattern and the field ${named} would give the ${found.slice(1)}`);
  const field = named ?? found;
  return field === undefined ? undefined : [field];
}

function checkTexts(format: LogFormat): void {
  const texts = new Map<string, string>(Object.entries(format).filter(([, text]) => text !== undefined));
  if (texts.size === 0) throw badFormat(`it needs one of ${Object.keys(LOG_FORMAT_LENGTHS_MAX).join(', ')}`);
  for (const [name, lengthMax] of Object.entries(LOG_FORMAT_LENGTHS_MAX)) {
    const text = texts.get(name);
    if (
      text !== undefined &&
      (new TextEncoder().encode(text).length > lengthMax ||
        text.trim() === '' ||
        /(?!\t)[\p{Cc}\p{Cs}]/u.test(text))
    )
      throw badFormat(`${name} must be one line of 1 to ${lengthMax} bytes`);
  }
}
