/** The query field. It completes pipes, and the fields and values in the chosen partitions and time range. */
import { BUILT_IN_FIELDS, QUERY_LIMITS, quote, quotedName } from '@mendlog/query';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Failure } from '../../failure.ts';
import { pause } from '../../live.ts';
import { Combobox } from '../../parts/combobox.tsx';
import { type Address, scopeOf } from '../address.ts';
import { LEVELS, textOf } from '../cells.ts';
import { fieldNames, topValues } from '../fields.ts';
import { validityOf } from '../query-failure.tsx';
import { type RunQuery, useQuery } from '../use-query.ts';
import { type Completion, completionsAt, type Place, placeAt } from './completion.ts';

/** The pause in typing after which suggestions are requested. */
const TYPING_MS = 200;

interface QueryBoxProps {
  readonly draft: Address;
  /** The fields of the result on screen, which are suggested at once. */
  readonly shownFields: readonly string[];
  readonly failure: Failure | undefined;
  readonly onInput: (text: string) => void;
}

export function QueryBox({ draft, shownFields, failure, onInput }: QueryBoxProps) {
  const { query } = draft;
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  /** The caret's offset in the query, or undefined while the list of suggestions is closed. */
  const [caret, setCaret] = useState<number>();
  const place =
    caret === undefined || caret > QUERY_LIMITS.lengthMax ? undefined : placeAt(query.slice(0, caret));
  const known = useKnown(draft, place, shownFields);
  const setIsOpen = (isOpen: boolean) => setCaret(isOpen ? (input.current?.selectionStart ?? 0) : undefined);
  const pick = ({ inserted }: Completion) => {
    if (input.current === null || place === undefined || caret === undefined) return;
    input.current.setRangeText(inserted, place.start, caret, 'end');
    onInput(input.current.value);
    setIsOpen(place.kind === 'field' || inserted.endsWith('('));
  };
  return (
    <Combobox
      label="Query"
      kind="query"
      value={query}
      inputRef={input}
      attributes={{ placeholder: 'timeout _level:>=warn | top 10 by (path)', ...validityOf(failure) }}
      options={place ? completionsAt(place, known) : []}
      isOpen={caret !== undefined}
      setIsOpen={setIsOpen}
      onInput={onInput}
      onPick={pick}
    />
  );
}

/**
 * Loads the field names to suggest or, if a value is being typed, the most frequent values of its field. A failed
 * request only means fewer suggestions.
 */
function useKnown(
  draft: Address,
  place: Place | undefined,
  shownFields: readonly string[],
): readonly string[] {
  const scope = scopeOf(draft, Date.now());
  const { field, prefix = '' } = place ?? {};
  const loadNames = async (run: RunQuery) => {
    await pause(TYPING_MS);
    return (await fieldNames({ scope, selection: '*' }, run)).names;
  };
  const loadValues = async (run: RunQuery) => {
    if (field === undefined || field === '_level') return LEVELS;
    await pause(TYPING_MS);
    const selection = `${quotedName(field)}:${prefix && quote(prefix)}*`;
    const { values } = await topValues({ scope, selection }, field, run);
    return values.flatMap(({ value }) => (typeof value === 'object' ? [] : textOf(value)));
  };
  const { value: names = [] } = useQuery(place && loadNames, []);
  const { value: values = [] } = useQuery(field === undefined ? undefined : loadValues, [field, prefix]);
  return field === undefined ? [...new Set([...shownFields, ...names, ...BUILT_IN_FIELDS])] : values;
}
