/** The note that points at an error in a query. */
import type { Failure } from '../failure.ts';
import { SearchFailure } from './search-failure.tsx';

const positionOf = (failure: Failure | undefined) => Number(failure?.details?.position ?? 0);

/** The attributes that connect an input to its QueryFailure. */
export function validityOf(failure: Failure | undefined): {
  'aria-invalid'?: true;
  'aria-describedby'?: string;
} {
  return positionOf(failure) > 0 ? { 'aria-invalid': true, 'aria-describedby': 'query-error' } : {};
}

export function QueryFailure({ query, failure }: { query: string; failure: Failure | undefined }) {
  const position = positionOf(failure);
  if (position === 0) return <SearchFailure failure={failure} />;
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
