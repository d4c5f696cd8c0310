/** The inputs of a search. What is typed takes effect when the form is submitted. */
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Failure } from '../../failure.ts';
import { instant } from '../../format-numbers-and-times.ts';
import { type Address, timeOf } from '../address.ts';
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
  const [draft, setDraft] = useState(address);
  useLayoutEffect(() => setDraft(address), [address]);
  const edit = (change: Partial<Address>) => setDraft({ ...draft, ...change });
  const [isCustomChosen, setIsCustomChosen] = useState(false);
  useLayoutEffect(() => setIsCustomChosen(false), [address]);
  const isCustom = isCustomChosen || draft.to !== '' || !RANGES.has(draft.from);
  const choose = (range: string) => {
    setIsCustomChosen(range === CUSTOM);
    if (range !== CUSTOM) onSubmit({ ...draft, from: range, to: '' });
  };
  const submit = (event: Event) => {
    event.preventDefault();
    onSubmit({ ...draft, partition: draft.partition.replace(/\s/g, '') });
  };
  const timeInput = (label: string, end: 'from' | 'to') => {
    const ms = timeOf(address[end], Date.now()) ?? Number.NaN;
    return (
      <label>
        {label}
        <input
          key={address[end]}
          type="datetime-local"
          step="1"
          max="9999-12-31T00:00"
          defaultValue={Number.isNaN(ms) ? '' : instant(ms)}
          onInput={({ currentTarget: { value } }) => {
            setIsCustomChosen(true);
            edit({ [end]: value && new Date(value).toISOString() });
          }}
        />
      </label>
    );
  };
  return (
    <form class="form" noValidate onSubmit={submit}>
      <PartitionPicker
        value={draft.partition}
        onInput={(partition) => edit({ partition })}
        onPick={(partition) => onSubmit({ ...draft, partition })}
      />
      <QueryBox
        draft={draft}
        shownFields={shownFields}
        failure={failure}
        onInput={(query) => edit({ query })}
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
