/** Puts a parsed filter into words, to show how it was read. */
import type { Query, TextTerm } from './query.ts';
import { quote, quotedName } from './query-reader.ts';

/** For example, `*k -x9*` is `a word ending with "k" AND NOT a word beginning with "x9"`. */
export function describeFilter(query: Query): string {
  switch (query.kind) {
    case 'and':
    case 'or':
      return query.operands.map(describeOperand).join(` ${query.kind.toUpperCase()} `) || 'any record';
    case 'not':
      return `NOT ${describeOperand(query.operand)}`;
    case 'text':
      return describeText(query) + placeOf(query.field);
    case 'regex':
      return `the regular expression /${query.source}/${placeOf(query.field)}`;
    case 'exists':
      return `any value${placeOf(query.field)}`;
    case 'compare':
      return `a value ${query.operator} ${quote(query.value)}${placeOf(query.field)}`;
    case 'among':
    case 'subquery':
      return `one of a list of values${placeOf(query.field)}`;
    case 'range':
      return `an ${query.of === 'status' ? 'HTTP status' : query.of} from ${query.low} to ${query.high}${query.of === 'age' ? ' ms' : ''}${placeOf(query.field)}`;
  }
}

function describeOperand(query: Query): string {
  return 'operands' in query && query.operands.length > 1
    ? `(${describeFilter(query)})`
    : describeFilter(query);
}

function describeText({ text, isOpenStart, isOpenEnd }: TextTerm): string {
  if (isOpenStart) return isOpenEnd ? `the text ${quote(text)}` : `a word ending with ${quote(text)}`;
  return isOpenEnd ? `a word beginning with ${quote(text)}` : `the whole word or phrase ${quote(text)}`;
}

function placeOf(field: string | undefined): string {
  return field === undefined ? '' : ` in the field ${quotedName(field)}`;
}
