/** Validates a log format, and converts it to the list of values that crates/search/src/format/custom.rs decodes. */
import { LOG_FORMAT_LENGTHS_MAX, type LogFormat } from '@mendlog/core/cluster';
import { badFormat } from './bad-format.ts';
import { parseLevelScale } from './level-scale.ts';
import { parseTimeLayout } from './time-layout.ts';

export interface CompiledFormat {
  /** Whether the format has a line pattern, and whether it reads the time and the level. */
  readonly reads: { readonly pattern: boolean; readonly time: boolean; readonly level: boolean };
  /** 0 by default, 1 for `off` and 2 for `on`. */
  readonly textFields: number;
  readonly parts: readonly (number | string)[];
  /**
   * If set, each row gets two more fields. `_format` is the name of the line's format. `_fit` has the bits 1, 2 and 4
   * if the pattern, the time and the level were found, and 8 if neither the time nor the line's envelope (such as
   * Docker's or syslog's) reveals a zone.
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

/** Validates and compiles a partition's log format. Throws BAD_REQUEST. */
export function compileFormat(format: LogFormat): CompiledFormat {
  checkTexts(format);
  return compiled(format);
}

/** Returns a format that also reports how each line was parsed (see `reports`). The default is an empty format. */
export function reportingFormat(format: CompiledFormat = compiled({})): CompiledFormat {
  return { ...format, reports: true };
}

function compiled(format: LogFormat): CompiledFormat {
  const { pattern, timeField, timeLayout, levelField, levelScale } = format;
  const { names, literals } = pattern === undefined ? { names: [], literals: [] } : parseLinePattern(pattern);
  // If the pattern also has <date>, then <time> is only the time of day, not the whole timestamp.
  const whole = names.filter((name) => name !== 'time' || !names.includes('date'));
  const timeFields = fieldsOf(timeField, whole, TIME_FIELDS) ?? (timeLayout ? TIME_FIELDS : []);
  const levelFields = fieldsOf(levelField, names, LEVEL_FIELDS) ?? (levelScale ? LEVEL_FIELDS : []);
  const scale = levelScale === undefined ? [] : parseLevelScale(levelScale);
  return {
    reads: { pattern: names.length > 0, time: timeFields.length > 0, level: levelFields.length > 0 },
    textFields: [undefined, 'off', 'on'].indexOf(format.textFields),
    parts: [
      literals[0] ?? '',
      names.length,
      ...names.flatMap((name, i) => [name, literals[i + 1] ?? '']),
      timeLayout === undefined ? '' : parseTimeLayout(timeLayout),
      ...[timeFields, levelFields, scale].flatMap((list) => [list.length, ...list.flat()]),
    ],
  };
}

/**
 * Finds the field for the time or the level: the one that the format names, or else a field of its pattern that has one
 * of the `usual` names.
 */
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

interface LinePattern {
  readonly names: readonly string[];
  /** The text before each name, and after the last. */
  readonly literals: readonly string[];
}

const EXAMPLE = 'as in "<_time> [<thread>] <_level> <_message>"';
const SPECIAL_NAMES = ['_', '_time', '_level', '_message'];

/** Splits a pattern into its field names and the literal text around them. Throws BAD_REQUEST. */
function parseLinePattern(pattern: string): LinePattern {
  if (/\(\?P?<|%\{\w/.test(pattern))
    throw badFormat(
      `the pattern is not a regular expression or grok; write fields in angle brackets, ${EXAMPLE}`,
    );
  const parts = pattern.trim().split(/<([\p{L}_@][\p{L}\p{N}_.@-]*)>/u);
  const names = parts.filter((_, i) => i % 2 === 1);
  const literals = parts.filter((_, i) => i % 2 === 0);
  const [unclosed] = /<[\p{L}_>][^ ]*/u.exec(literals.join(' ')) ?? [];
  if (unclosed !== undefined)
    throw badFormat(
      `${unclosed} in the pattern is not a field such as <name>; write &lt; for the character <`,
    );
  if (names.every((name) => name === '_')) throw badFormat(`the pattern needs a field, ${EXAMPLE}`);
  for (const [i, name] of names.entries()) {
    if (name.startsWith('_') && !SPECIAL_NAMES.includes(name))
      throw badFormat(
        `the pattern has <${name}>, but the names that start with _ are ${SPECIAL_NAMES.join(', ')}`,
      );
    if (name !== '_' && names.indexOf(name) < i) throw badFormat(`the pattern has <${name}> twice`);
    if (i > 0 && literals[i] === '')
      throw badFormat(`the pattern needs a separator between <${names[i - 1]}> and <${name}>`);
  }
  return { names, literals: literals.map(unescaped) };
}

function unescaped(literal: string): string {
  return literal
    .replaceAll('\\t', '\t')
    .replace(/ [ \t]*/g, ' ')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>');
}
