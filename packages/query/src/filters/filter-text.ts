/** Turns a filter into text. Except for subqueries and the dialect `logsql`, it parses to a filter of the same meaning. */
import type { Query, RangeTerm } from './query.ts';
import { quote, quotedName } from './query-reader.ts';
import { withSlashesEscaped } from './regex-source.ts';

export function filterText(query: Query): string {
  if (query.kind === 'not') return `NOT ${filterText(query.operand)}`;
  if ('operands' in query) {
    const operands = query.operands.map(filterText);
    return operands.length > 1
      ? `(${operands.join(query.kind === 'or' ? ' OR ' : ' ')})`
      : (operands[0] ?? '*');
  }
  const name = query.field === undefined ? '' : `${quotedName(query.field)}:`;
  switch (query.kind) {
    case 'exists':
      return `${name}*`;
    case 'text':
      return `${name}${query.isOpenStart ? '*' : ''}${quote(query.text)}${query.isOpenEnd ? '*' : ''}`;
    case 'regex':
      return `${name}/${withSlashesEscaped(query.source)}/${query.ignoresCase ? 'i' : ''}`;
    case 'compare': {
      const isBare = !query.isQuoted && /^[\w.+-]+$/.test(query.value);
      return name + query.operator + (isBare ? query.value : quote(query.value));
    }
    case 'among':
      return `${name}in(${query.values.map(quote).join(', ')})`;
    case 'subquery':
      return `${name}in(${query.text})`;
    case 'range':
      return name + rangeText(query);
  }
}

function rangeText({ of, low, high }: RangeTerm): string {
  if (of === 'status') return `${low / 100}xx`;
  if (of === 'address') return `ipv${low.includes(':') ? 6 : 4}_range(${quote(low)}, ${quote(high)})`;
  return high === Infinity ? `>=0s offset ${low}ms` : `${high - low}ms offset ${low}ms`;
}
