/**
 * Makes hints about terms of a `query` that are valid, but may not match what was meant. Most hints carry a filter,
 * which the node runs on the stored records to decide whether the hint applies.
 */

import { rangeOfWord } from '../filters/parse-range.ts';
import type { Query, TextTerm } from '../filters/query.ts';
import { quote, quotedName, termText } from '../filters/query-reader.ts';
import { BUILT_IN_FIELDS } from './pipe.ts';

const LEVEL =
  /^(trace|debug|info(rmation)?|notice|warn(ing)?|err(or)?|severe|crit(ical)?|alert|emerg(ency)?|fatal|panic)$/i;
/**
 * Matches a number with a unit, such as `500ms`. No unit may match two alternatives, or a long value would take
 * exponential time.
 */
const QUANTITY = /^-?(\d+(\.\d+)? ?([nuµμm]?s|sec|min|[hdw%]|[kmgt]i?b?|b))+$/i;

/** A warning about a likely mistake in a query. Without `where` or `unless`, it is always given. */
export interface FilterHint {
  readonly message: string;
  /** The hint is given for the partitions in which a recent record matches this filter. */
  readonly where?: string;
  /** The hint is not given if a record matches this filter, which shows that the text was meant. */
  readonly unless?: string;
  /** Used with `where` or `unless`: the hint is given only if a record matches this filter. */
  readonly provided?: string;
  /** If a recent record matches this filter, the query may well be right. Otherwise the hint names a mistake. */
  readonly excuse?: string;
  /** If a recent record matches this filter, the hint names a mistake despite its excuse. */
  readonly proof?: string;
}

interface Context {
  /** The whole query. */
  readonly text: string;
  /** The fields that earlier pipes have made. */
  readonly made: readonly string[];
  readonly isLogsql: boolean;
}

type Comparison = Extract<Query, { kind: 'compare' }>;

/** The syntax of other query languages, which is plain text here. */
const FIELD_HABITS: readonly (readonly [RegExp, string])[] = [
  [/^<>/, 'to exclude a value, write NOT field:value'],
  [/^~/, 'write a regular expression as field:/pattern/'],
  [/^[^\s,]+,/, 'write a list as field:(a OR b)'],
  [/^\d+(?:\.\.|-)\d+$/, 'write a range as field:[1 TO 5]'],
  [/^[1-5]\dx$/i, 'write a class as field:5xx, and a range as field:[500 TO 509]'],
  [
    /^(?:\d+\.){1,2}\d+\/\d\d?$|^(?:\d+\.){3}\d+\/(?:3[3-9]|[4-9]\d|\d{3})$/,
    'write a network as field:10.0.0.0/8, with at most 32 bits',
  ],
  [/^%|\D%$/, 'the wildcard is *'],
];
const HABITS: readonly (readonly [RegExp, string])[] = [
  [/^[\w.@]*[=!]~/, 'write a regular expression as field:/pattern/'],
  [/^'/, 'put a phrase in "double quotes"'],
  [/\?$|~\d?$/, '? and ~ are not wildcards: use prefix* or a /regular expression/'],
];
const OPERATOR_WORDS: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:and|or|not)$/,
    'the operators AND, OR and NOT are written in capitals, and a phrase in "double quotes"',
  ],
  [/^(?:[=!]?=|<>|IN|LIKE|BETWEEN|IS)$/, 'compare a field as in field:=value or field:(a OR b)'],
];
const UNKNOWN_SCALE: FilterHint = {
  message:
    'levels from 0 to 7 on an unknown scale give no _level; set the scale, as in mendlog partitions update --level-scale syslog',
  where: `NOT _level:* (${['level', 'Level', 'lvl', 'log.level', 'logLevel', 'LogLevel', 'loglevel', 'log_level', 'severity', 'Severity'].map((name) => `${name}:[0 TO 7]`).join(' OR ')})`,
  excuse: '_level:*',
};
const ASSIGNMENT = /^([a-z_@][\w.@-]*)(==?|!=|<>|[<>]=?)(?!~)(.*)$/i;
const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;
const ISO_DATE = /^\d{4}-\d\d/;

export function filterHints(terms: readonly Query[], context: Context): FilterHint[] {
  return terms.flatMap((term, at) => [
    ...termHints(term, context),
    ...operatorHints(context.text, [terms[at - 1], term, terms[at + 1]], terms[at - 2]),
  ]);
}

function termHints(term: Query, context: Context): FilterHint[] {
  if (term.kind === 'range' && term.of === 'address') return [addressListHint(quotedName(term.field))];
  if (term.kind !== 'text' && term.kind !== 'compare') return [];
  const value = term.kind === 'text' ? term.text : term.value;
  if (term.field === '_time') return timeHints(term, value);
  // A pipe may give it any value.
  if (term.field === '_level') return context.made.includes('_level') ? [] : levelHints(term, value);
  // LogsQL refuses other languages' syntax by itself, and compares amounts of any unit.
  if (context.isLogsql) {
    const isOrdered = term.kind === 'compare' && term.operator !== '=';
    return isOrdered && !QUANTITY.test(value) && !NUMBER.test(value) ? comparisonHints(term) : [];
  }
  return [
    ...(term.kind === 'text' ? textHints(term, context) : comparisonHints(term)),
    ...(context.made.includes(term.field ?? '') ? [] : levelFieldHints(term, value)),
    ...quotedBlockHints(term.field, value, context),
  ];
}

function quotedBlockHints(field: string | undefined, value: string, { text }: Context): FilterHint[] {
  if (field === undefined || rangeOfWord('', value)?.of !== 'address' || !text.includes(quote(value)))
    return [];
  const name = quotedName(field);
  const message = `in quotes, ${value} is only text; for the network, write ${name}:${value}`;
  return [{ message, unless: `${name}:${quote(value)}` }];
}

function addressListHint(name: string): FilterHint {
  return {
    message: `${name} has lists of addresses, which a range skips; take one with extract`,
    where: String.raw`${name}:/[.:][\da-f]+, ?[\da-f]+[.:]/`,
    excuse: '*',
  };
}

function timeHints(term: TextTerm | Comparison, value: string): FilterHint[] {
  if (/^\d{4}(?:-\d\d|$|\d{6})/.test(value) || (term.kind === 'text' && term.isOpenStart)) return [];
  return [
    {
      message: `_time was compared with the text ${value}; write an age, as in _time:5m, or a whole time, as in _time:>2026-12-28T14:00:00Z, or set the time range (--from-time 5m)`,
    },
  ];
}

function levelHints(term: TextTerm | Comparison, value: string): FilterHint[] {
  if (LEVEL.test(value) || /^\d+$/.test(value)) return [UNKNOWN_SCALE];
  const message = `${value} is not a level; the levels are trace, debug, info, warn, error and fatal`;
  return [{ message, unless: term.kind === 'text' ? termText(term) : `_level:=${quote(value)}` }];
}

function levelFieldHints(term: TextTerm | Comparison, value: string): FilterHint[] {
  const { field = '' } = term;
  if (!/level|severity/i.test(field) || !LEVEL.test(value)) return [];
  const name = quotedName(field);
  if (term.kind === 'compare' && term.operator !== '=') {
    const [written, meant] = [name, '_level'].map((one) => `${one}:${term.operator}${value}`);
    const message = `${written} may read numbers on the wrong scale; write ${meant}`;
    return [{ message, where: `${name}:>=0 (${written} NOT ${meant} OR ${meant} NOT ${written})` }];
  }
  const own = `${name}:${term.kind === 'text' ? '' : '='}${value}`;
  const message = `${own} misses other spellings of that level, such as numbers; write _level:${value}`;
  return [{ message, where: `(${name}:>=0 OR _level:${value} ${name}:*) NOT ${own}` }];
}

function textHints(term: TextTerm, context: Context): FilterHint[] {
  const { field, text } = term;
  const unless = termText(term);
  const escapes = String.raw`in quotes, \n, \r and \t are control characters; write \\ for a backslash`;
  if (/[\n\r\t]/.test(text)) return [{ message: escapes, unless, excuse: '*' }];
  const asText = (remedy: string): FilterHint => ({
    message: `${text} was searched as text; ${remedy}`,
    unless,
  });
  const [, name, operator = '', value = ''] = (field === undefined && ASSIGNMENT.exec(text)) || [];
  // Quotes say that the text is meant.
  if (context.text.includes(quote(text))) return [];
  if (field === undefined && ['', '='].includes(operator) && rangeOfWord('', value || text))
    return [asText(`for the range, write ${name ?? 'field'}:${value || text}`)];
  if (name !== undefined) return [assignmentHint({ name, operator, value }, context)];
  if (/^(?:contains\w*|\w+_range)$/.test(text) && context.text.includes(`${text}(`)) {
    const message = `${text}() is not a filter; write field:(a OR b) for a list, and field:[1 TO 5] for a range`;
    return [{ message, unless: termText({ ...term, text: `${text}(` }) }];
  }
  const habit = [...(field === undefined ? [] : FIELD_HABITS), ...HABITS].find(([form]) => form.test(text));
  if (habit === undefined) return [];
  // Messages have words such as 'admin' too, and may not have been logged yet.
  const isProse = field === undefined && /^'|\?$/.test(text);
  return [{ ...asText(habit[1]), ...(isProse && { excuse: '*' }) }];
}

/**
 * The hint for a term such as `status=200`, which is searched as text. That is correct for lines that contain this
 * text, so the hint usually has a condition. `value` is empty for `path="/a"`, whose quoted part is a separate term.
 */
function assignmentHint(
  { name, operator, value }: Record<'name' | 'operator' | 'value', string>,
  { made }: Context,
): FilterHint {
  const field = name === 'level' && LEVEL.test(value) ? '_level' : quotedName(name);
  const comparison = `${field}:${/^[<>]=?$/.test(operator) ? operator : ''}${value || '"value"'}`;
  const meant = ['!=', '<>'].includes(operator) ? `NOT ${comparison}` : comparison;
  const written = name + operator + value;
  const message = `${written} was searched as text; to test the field, write ${meant}`;
  if (made.includes(name) || BUILT_IN_FIELDS.includes(name)) return { message };
  const otherwise = `${field}:* NOT ${quote(name + operator)}`;
  return { message, where: `${otherwise} OR ${quotedName(name)}:=${quote(value)} NOT ${quote(written)}` };
}

/**
 * The hint for a word that looks like an operator, such as the `not` in `file not found`. It is not given if some line
 * contains the word with its neighbours.
 */
function operatorHints(
  text: string,
  neighbours: readonly (Query | undefined)[],
  earlier: Query | undefined,
): FilterHint[] {
  const words = neighbours.map(wordOf);
  const [before = '', word = '', after = ''] = words;
  const remedy = OPERATOR_WORDS.find(([form]) => form.test(word))?.[1];
  if (remedy === undefined || text.includes(quote(word))) return [];
  const hint = {
    message: `${word} was searched as text; ${remedy}`,
    unless: `*${quote(words.join(' ').trim())}*`,
  };
  // `file or directory` may be a message that was not logged yet, unlike `error or fatal`.
  const isProse = /^[a-z]+$/i.test(word) && after !== '' && !(LEVEL.test(before) && LEVEL.test(after));
  if (!isProse) return [hint];
  // A record that the operator would find shows that it was meant. For `no such file or directory` and
  // `user not found`, ordinary lines would pass for such records.
  const isTelling =
    word === 'and' ||
    (word === 'or' && ['', 'or'].includes(wordOf(earlier))) ||
    (word === 'not' && LEVEL.test(before) && wordOf(earlier) === '');
  const proof = `${before && `${quote(before)} ${word.toUpperCase()} `}${quote(after)}`;
  return [{ ...hint, excuse: '*', ...(isTelling && { proof }) }];
}

function wordOf(term: Query | undefined): string {
  return term?.kind === 'text' && term.field === undefined ? term.text : '';
}

function comparisonHints({ field, operator, value, isQuoted }: Comparison): FilterHint[] {
  const name = quotedName(field);
  if (operator !== '=') return rangeHints(name, value);
  const forRange = rangeOfWord(field, value) && `for the range, write ${name}:${value}`;
  const habit = value.includes('*')
    ? '* is a wildcard in field:text*, but not after ='
    : (forRange ?? [...FIELD_HABITS, ...HABITS].find(([form]) => form.test(value))?.[1]);
  if (isQuoted || habit === undefined) return [];
  return [{ message: `${value} was compared as text; ${habit}`, unless: `${name}:=${quote(value)}` }];
}

function rangeHints(name: string, value: string): FilterHint[] {
  if (/^now($|[-+/(])/.test(value))
    return [{ message: 'now is not a time in a query; write an age, as in _time:5m, or set the time range' }];
  if (LEVEL.test(value) || ISO_DATE.test(value)) return [];
  // A dash is how request logs write that there is no value.
  const others = 'NOT (>=0 OR <0 OR ="-" OR ="")';
  if (NUMBER.test(value)) {
    const message = `${name} has values that are not plain numbers, which a comparison with ${value} skips; if they have a unit, add one, as in 500ms or 10MB`;
    return [{ message, where: `${name}:(* ${others})`, excuse: `${name}:(>=0 OR <0)` }];
  }
  if (!QUANTITY.test(value)) {
    const message = `${value} is not a number, so the numbers in ${name} were compared with it as text`;
    return [{ message, where: `${name}:>=0` }];
  }
  const message = `${name} has text or numbers of an unknown unit, which a comparison with ${value} skips; compare such numbers with a plain number`;
  const comparable = `>=${quote(value)} OR <${quote(value)}`;
  const where = `${name}:(* NOT (${comparable} OR =0 OR ="-" OR =""))`;
  return [{ message, where, excuse: `${name}:((${comparable}) NOT =0)` }];
}
