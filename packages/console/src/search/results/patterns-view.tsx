/** The Patterns tab. */
import type { QueryRow } from '@mendlog/core';
import { FailureNote } from '../../parts/basics.tsx';
import { excerpt } from '../../records/highlight.ts';
import { type Address, hashOf } from '../address.ts';
import { textOf } from '../cells.ts';
import { narrowed, parse, type Search } from '../query.ts';
import { useQuery } from '../use-query.ts';
import { comparePatterns, patternFilter } from './patterns.ts';
import { ResultTable } from './result-table.tsx';
import { Summary } from './summary.tsx';

const COLUMNS = ['new', 'count', '_level', 'pattern', 'example'];

interface PatternsViewProps {
  readonly search: Search;
  readonly address: Address;
  readonly fieldNames: readonly string[];
  readonly everyMs: number | undefined;
  readonly onField: (name: string) => void;
}

export function PatternsView({ search, address, fieldNames, everyMs, onField }: PatternsViewProps) {
  const field = address.of;
  const { value, failure } = useQuery(
    (run) => comparePatterns(search, { field, nowMs: Date.now() }, run),
    [search, field],
    everyMs,
  );
  const selection = parse(search.selection);
  const renderCell = (row: QueryRow, column: string) => {
    if (column === 'new' && row.new) return <span class="level new">new</span>;
    if (column !== 'pattern') return undefined;
    const query = narrowed(selection, patternFilter(field, textOf(row.pattern)));
    return (
      <a class="value" href={hashOf({ ...address, view: '', query })}>
        {excerpt(textOf(row.pattern))}
      </a>
    );
  };
  return (
    <>
      {failure ? <FailureNote failure={failure} /> : <Summary result={value} note={value?.note ?? ''} />}
      <label class="hint option">
        Patterns of{' '}
        <select value={field} onChange={({ currentTarget }) => onField(currentTarget.value)}>
          {[...new Set(['_message', ...fieldNames, field])].map((name) => (
            <option value={name}>{excerpt(name)}</option>
          ))}
        </select>
      </label>
      {value && <ResultTable rows={value.rows} columns={COLUMNS} renderCell={renderCell} />}
    </>
  );
}
