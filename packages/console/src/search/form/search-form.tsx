/** The inputs of a search. What is typed takes effect when the form is submitted. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { Failure } from '../../failure.ts';
import { instant } from '../../format-numbers-and-times.ts';
import { isoIn, useZone } from '../../time-zone.ts';
import { type Address, patternsIn, timeOf } from '../address.ts';
import { PartitionPicker } from './partition-picker.tsx';
import { QueryBox } from './query-box.tsx';

const RANGES: ReadonlyMap<string, string> = new Map([
  ['', 'All time'],
  ['5m', 'Last 5 minutes'],
  ['15m', 'Last 15 minutes'],
  ['1h', 'Last hour'],
  ['24h', 'Last 24 hours'],
  ['7d', 'Last 7 days'],
]);
const CUSTOM = 'custom';

interface SearchFormProps {
  readonly address: Address;
  readonly shownFields: readonly string[];
  readonly failure: Failure | undefined;
  readonly onSubmit: (address: Address) => void;
}

export function SearchForm({ address, shownFields, failure, onSubmit }: SearchFormProps) {
  const { partition, query, from, to } = address;
  const zone = useZone();
  const [edits, setEdits] = useState<Partial<Address>>({});
  const draft = { ...address, ...edits };
  const edit = (change: Partial<Address>) => setEdits({ ...edits, ...change });
  const [isCustomChosen, setIsCustomChosen] = useState(false);
  // Edits survive a change that leaves the search as it is, such as a pause or a new column.
  useLayoutEffect(() => {
    setEdits({});
    setIsCustomChosen(false);
  }, [partition, query, from, to]);
  const isCustom = isCustomChosen || draft.to !== '' || !RANGES.has(draft.from);
  const run = (change: Partial<Address>) => {
    edit(change);
    onSubmit({ ...draft, ...change });
  };
  const choose = (range: string) => {
    setIsCustomChosen(range === CUSTOM);
    if (range !== CUSTOM) run({ from: range, to: '' });
  };
  const submit = (event: Event) => {
    event.preventDefault();
    run({ partition: patternsIn(draft.partition).join() });
  };
  // An age is shown as the time that it meant at first, or every render would move the input's text.
  const shownMs = useMemo(() => Math.floor(Date.now() / 1000) * 1000, [from, to]);
  const timeInput = (label: string, end: 'from' | 'to') => {
    const ms = timeOf(address[end], shownMs) ?? Number.NaN;
    return (
      <label>
        {label}
        <input
          key={`${address[end]} ${zone}`}
          type="datetime-local"
          step="1"
          max="9999-12-31T00:00"
          defaultValue={Number.isNaN(ms) ? '' : instant(ms, zone).replace('.000', '')}
          onInput={({ currentTarget: { value } }) => {
            setIsCustomChosen(true);
            edit({ [end]: value && isoIn(zone, value) });
          }}
        />
      </label>
    );
  };
  return (
    <form class="form" noValidate onSubmit={submit}>
      <PartitionPicker
        value={draft.partition}
        onInput={(text) => edit({ partition: text })}
        onPick={(text) => run({ partition: text })}
      />
      <QueryBox
        draft={draft}
        shownFields={shownFields}
        failure={failure}
        onInput={(text) => edit({ query: text })}
      />
      <label>
        Time range
        <select
          value={isCustom ? CUSTOM : draft.from}
          onChange={({ currentTarget }) => choose(currentTarget.value)}
        >
          {[...RANGES, [CUSTOM, 'Custom']].map(([range, text]) => (
            <option value={range}>{text}</option>
          ))}
        </select>
      </label>
      <button type="submit">Search</button>
      {isCustom && (
        <div class="form range">
          {timeInput('From', 'from')}
          {timeInput('To', 'to')}
        </div>
      )}
    </form>
  );
}
