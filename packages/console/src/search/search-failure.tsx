/** The note for a failed search. If the search has met lost records, it offers to search the other partitions. */
import type { Failure } from '../failure.ts';
import { FailureNote } from '../parts/basics.tsx';
import { addressIn, hashOf } from './address.ts';

/** The partitions that can still be searched. Undefined unless lost records have caused the failure. */
export function otherPartitionsOf(failure: Failure | undefined): unknown[] | undefined {
  const others = failure?.details?.otherPartitions;
  return Array.isArray(others) ? others : undefined;
}

export function SearchFailure({ failure }: { failure: Failure | undefined }) {
  const others = otherPartitionsOf(failure);
  if (others === undefined) return <FailureNote failure={failure} />;
  const address = addressIn(location.hash.replace(/^[^?]*/, ''));
  return (
    <>
      <FailureNote failure={failure} />
      <p class="note">
        {others.length > 0 && (
          <>
            <a href={hashOf({ ...address, partition: others.join() })}>Search the other partitions</a>, which
            leaves out those with lost records.{' '}
          </>
        )}
        The <a href="#/healing">Healing page</a> describes the loss.
      </p>
    </>
  );
}
