/** The fields of the matching records, each with its most frequent values. */
import { useState } from 'preact/hooks';
import { number, short } from '../format-numbers-and-times.ts';
import { Button, FailureNote } from '../parts/basics.tsx';
import { Filters } from '../records/details.tsx';
import { excerpt } from '../records/highlight.ts';
import { type Address, hashOf, toggled } from './address.ts';
import { textOf } from './cells.ts';
import { type FieldNames, topValues } from './fields.ts';
import type { Search } from './query.ts';
import { Cell } from './results/cell.tsx';
import { type Outcome, useQuery } from './use-query.ts';

const SHOWN_MAX = 100;
/** The most fields that can be expanded at once, since each runs a query. */
const OPEN_MAX = 8;
/** The fields that the table always has columns for. */
const FIXED = ['_partition', '_level'];

interface SidebarProps {
  readonly search: Search;
  readonly fields: Outcome<FieldNames>;
  readonly address: Address;
  /** The number of matching records. */
  readonly total: number;
  readonly everyMs: number | undefined;
  readonly onFilter: (term: string) => void;
  readonly onColumn: (name: string) => void;
}

export function Sidebar({ fields, onColumn, ...shared }: SidebarProps) {
  const { columns } = shared.address;
  const [isOpen, setIsOpen] = useState(() => matchMedia('(width >= 900px)').matches);
  const [opened, setOpened] = useState<readonly string[]>(FIXED);
  const [typed, setTyped] = useState('');
  const { names = [], isSampled = false } = fields.value ?? {};
  const matching = names
    .filter((name) => name.toLowerCase().includes(typed.toLowerCase()))
    .sort((a, b) => FIXED.indexOf(b) - FIXED.indexOf(a));
  if (isSampled && typed !== '' && !names.includes(typed)) matching.push(typed);
  const item = (name: string) => (
    <li key={name}>
      <div class="field">
        <Button
          label={excerpt(name)}
          kind="bare"
          aria-expanded={opened.includes(name)}
          onClick={() => setOpened(toggled(opened, name).slice(-OPEN_MAX))}
        />

        <input
          type="checkbox"
          title="Show as a column"
          aria-label={`Show ${name} as a column`}
          disabled={FIXED.includes(name)}
          checked={FIXED.includes(name) || columns.includes(name)}
          onChange={() => onColumn(name)}
        />
      </div>
      {opened.includes(name) && <Values name={name} {...shared} />}
    </li>
  );
  return (
    <details
      class="card sidebar"
      open={isOpen}
      onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}
    >
      <summary>Fields</summary>
      <input
        type="search"
        aria-label="Find a field"
        placeholder="Find a field"
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      <FailureNote failure={fields.failure} />
      {!fields.failure && matching.length === 0 && (
        <p class="hint">{fields.value ? 'No fields.' : 'Counting…'}</p>
      )}
      <ul>{isOpen && matching.slice(0, SHOWN_MAX).map(item)}</ul>
      {(isSampled || matching.length > SHOWN_MAX) && (
        <p class="hint">If a field is not listed, type its name above.</p>
      )}
    </details>
  );
}

function Values({
  search,
  address,
  total,
  name,
  everyMs,
  onFilter,
}: Omit<SidebarProps, 'fields' | 'onColumn'> & { name: string }) {
  const { value: top, failure } = useQuery((run) => topValues(search, name, run), [search], everyMs);
  if (top === undefined) return failure ? <FailureNote failure={failure} /> : <p class="hint">Counting…</p>;
  return (
    <>
      <ul class="top-values" aria-label={`Values of ${name}`}>
        {top.values.map(({ value, count, term }) => (
          <li key={textOf(value)} style={{ '--share': `${(100 * count) / Math.max(count, total)}%` }}>
            <span title={excerpt(textOf(value))}>
              <Cell name={name} value={value} />
            </span>
            <span class="hint" title={`${number(count)} records`}>
              {short(count)}
            </span>
            <Filters term={term} onFilter={onFilter} />
          </li>
        ))}
      </ul>
      {top.hasMore && (
        <p class="hint">
          There are more values.{' '}
          <a href={hashOf({ ...address, view: 'patterns', of: name })}>Group similar ones</a>
        </p>
      )}
      {top.isApproximate && (
        <p class="hint">There are so many values that more frequent ones may be missing.</p>
      )}
    </>
  );
}
