/** The Patterns tab. */
import type { QueryRow } from '@mendlog/query';
import { excerpt } from '../../records/highlight.ts';
import { type Address, hashOf } from '../address.ts';
import { isErrorText, textOf } from '../cells.ts';
import { narrowed, parse, type Search } from '../query.ts';
import { SearchFailure } from '../search-failure.tsx';
import { useQuery } from '../use-query.ts';
import { comparePatterns, patternFilter } from './patterns.ts';
import { ResultTable } from './result-table.tsx';
import { Summary } from './summary.tsx';

const ERROR_FIELDS_MAX = 3;

interface PatternsViewProps {
  readonly search: Search;
  readonly address: Address;
  /** The field names of the matching records, or undefined while they load. */
  readonly fieldNames: readonly string[] | undefined;
  readonly everyMs: number | undefined;
  readonly onField: (name: string) => void;
}

export function PatternsView({ search, address, fieldNames, everyMs, onField }: PatternsViewProps) {
  const chosen = address.of;
  const fields = chosen
    ? [chosen]
    : fieldNames && ['_message', ...fieldNames.filter(isErrorText).slice(0, ERROR_FIELDS_MAX)];
  const { value, failure } = useQuery(
    fields && ((run) => comparePatterns(search, { fields, nowMs: Date.now() }, run)),
    [search, String(fields)],
    everyMs,
  );
  const columns = [
    'new',
    'count',
    '_level',
    ...(fields?.length === 1 ? [] : ['field']),
    'pattern',
    'example',
  ];
  const selection = parse(parse(address.query).selection);
  const renderCell = (row: QueryRow, column: string) => {
    if (column === 'new' && row.new) return <span class="level new">new</span>;
    if (column !== 'pattern') return undefined;
    const query = narrowed(selection, patternFilter(textOf(row.field), textOf(row.pattern)));
    return (
      <a class="value" href={hashOf({ ...address, view: '', of: '', query })}>
        {excerpt(textOf(row.pattern))}
      </a>
    );
  };
  return (
    <>
      {failure ? <SearchFailure failure={failure} /> : <Summary result={value} note={value?.note ?? ''} />}
      <label class="hint option">
        Patterns of{' '}
        <select value={chosen} onChange={({ currentTarget }) => onField(currentTarget.value)}>
          {[...new Set(['', '_message', ...(fieldNames ?? []), chosen])].map((name) => (
            <option value={name}>{excerpt(name) || 'messages and errors'}</option>
          ))}
        </select>
      </label>
      {value && <ResultTable list={{ rows: value.rows }} {...{ search, columns, renderCell }} />}
    </>
  );
}
