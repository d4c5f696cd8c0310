/** Parses the pattern of a log format. */
import { badFormat } from './bad-format.ts';

export interface LinePattern {
  readonly names: readonly string[];
  /** The text before each name, and after the last. */
  readonly literals: readonly string[];
}

const EXAMPLE = 'as in "<_time> [<thread>] <_level> <_message>"';
const SPECIAL_NAMES = ['_', '_time', '_level', '_message'];

/** Splits a pattern into its field names and the literal text around them. Throws BAD_REQUEST. */
export function parseLinePattern(pattern: string): LinePattern {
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
