/** The query field, and the note that points at an error in it. */
import { useEffect, useRef } from 'preact/hooks';
import type { Failure } from '../api.ts';
import { FailureNote } from '../parts/basics.tsx';

interface QueryBoxProps {
  readonly label: string;
  readonly description?: string;
  /** Takes the keyboard focus when it appears. */
  readonly isPrimary?: boolean;
  readonly value: string;
  readonly failure: Failure | undefined;
  readonly onInput: (text: string) => void;
}

const positionOf = (failure: Failure | undefined) => Number(failure?.details?.position ?? 0);

export function QueryBox({ label, description, isPrimary = false, value, failure, onInput }: QueryBoxProps) {
  const isInvalid = positionOf(failure) > 0;
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (isPrimary) input.current?.focus();
  }, [isPrimary]);
  return (
    <label class="query">
      {label}
      <input
        ref={input}
        type="search"
        value={value}
        placeholder='timeout "card declined" level:>=50'
        spellcheck={false}
        autocapitalize="off"
        aria-label={description}
        aria-invalid={isInvalid}
        aria-describedby={isInvalid ? 'query-error' : undefined}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
      />
    </label>
  );
}

export function QueryFailure({ query, failure }: { query: string; failure: Failure | undefined }) {
  const position = positionOf(failure);
  if (position === 0) return <FailureNote failure={failure} />;
  const [wrong = ' ', ...rest] = query.slice(position - 1);
  return (
    <p class="note severe" role="alert" id="query-error">
      {failure?.message}
      <span class="value">
        {query.slice(0, position - 1)}
        <mark>{wrong}</mark>
        {rest.join('')}
      </span>
    </p>
  );
}
