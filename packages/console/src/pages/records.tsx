/** The records of a partition: followed as they come, searched, found by key or by time. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import { api } from '../api.ts';
import { useLive } from '../live.ts';
import { Card, FailureNote } from '../parts/basics.tsx';
import { useFeed } from '../records/feed.ts';
import { FeedView } from '../records/feed-view.tsx';
import { checkFilter, withTerm } from '../records/filter.ts';
import { Rows } from '../records/rows.tsx';
import { scanSource, searchSource } from '../records/sources.ts';
import { hashOf } from '../search/address.ts';
import { QueryFailure, validityOf } from '../search/query-failure.tsx';

/** The pause in typing after which the query runs. */
const TYPING_MS = 400;

interface RecordsProps {
  readonly partition: string;
  /** Code of the error that the page already shows, so that it is not repeated. */
  readonly shownErrorCode: string | undefined;
}

export function Records({ partition, shownErrorCode }: RecordsProps) {
  const [isPaused, setIsPaused] = useState(false);
  const [typed, setTyped] = useState('');
  const [q, setQ] = useState('');
  const [until, setUntil] = useState<number>();
  const [key, setKey] = useState('');
  const [epoch, setEpoch] = useState(0);
  useEffect(() => {
    const timer = window.setTimeout(() => setQ(typed.trimEnd()), TYPING_MS);
    return () => window.clearTimeout(timer);
  }, [typed]);
  const { terms, hint, failure: invalid } = useMemo(() => checkFilter(q), [q]);
  const source = useMemo(() => {
    if (q === '') return scanSource(partition, until);
    return invalid ? undefined : searchSource({ partition, toTime: until }, q);
  }, [partition, q, until, epoch]);
  const isFollowing = until === undefined && !isPaused;
  const feed = useFeed(source, isFollowing);
  const failure = invalid ?? (feed.failure?.code === shownErrorCode ? undefined : feed.failure);
  return (
    <Card
      title="Records"
      aside={
        <span class="buttons">
          <a href={hashOf({ partition, query: q })}>Explore</a>
          {until === undefined && (
            <button type="button" class="plain" onClick={() => setIsPaused(!isPaused)}>
              {isPaused ? 'Resume' : 'Pause'}
            </button>
          )}
        </span>
      }
    >
      <div class="form">
        <label class="query">
          Search
          <input
            type="search"
            value={typed}
            placeholder='timeout "card declined" level:>=50'
            spellcheck={false}
            autocapitalize="off"
            aria-label="Search for records with this text"
            {...validityOf(failure)}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
        <label>
          Until
          <input
            type="datetime-local"
            step="1"
            onChange={({ currentTarget: { value } }) =>
              setUntil(value === '' ? undefined : Math.max(0, new Date(value).getTime()))
            }
          />
        </label>
        <label>
          Key
          <input type="search" value={key} onChange={({ currentTarget }) => setKey(currentTarget.value)} />
        </label>
      </div>
      {key !== '' && <KeyLookup partition={partition} name={key} />}
      <QueryFailure query={q} failure={failure} />
      {source && (
        <FeedView
          feed={feed}
          isFollowing={isFollowing}
          emptyText={
            q === ''
              ? `There are no records ${until === undefined ? 'yet' : 'that old'}.`
              : `No records match${hint ? `: ${hint}` : ''}.`
          }
          terms={terms}
          onFilter={(term) => setTyped(withTerm(q, term))}
          onPause={() => setIsPaused(true)}
          onReload={() => setEpoch(epoch + 1)}
        />
      )}
    </Card>
  );
}

function KeyLookup({ partition, name }: { partition: string; name: string }) {
  const found = useLive(
    () => api().records.get.query({ partitionId: partition, key: name }),
    2000,
    `${partition} ${name}`,
  );
  if (found.failure?.code === 'NOT_FOUND') return <p class="note">No record has the key {name}.</p>;
  if (found.value === undefined) return <FailureNote failure={found.failure} />;
  return <Rows records={[found.value]} />;
}
