/** The records of a partition: followed as they come, searched, found by key or by time. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import { api } from '../api.ts';
import { useLive } from '../live.ts';
import { Button, Card, FailureNote, Input } from '../parts/basics.tsx';
import { useFeed } from '../records/feed.ts';
import { FeedView } from '../records/feed-view.tsx';
import { checkFilter, withTerm } from '../records/filter.ts';
import { withoutTrimmed } from '../records/list.ts';
import { Rows } from '../records/rows.tsx';
import { scanSource, searchSource } from '../records/sources.ts';
import { hashOf } from '../search/address.ts';
import { withDatesIn } from '../search/dates.ts';
import { QueryFailure, validityOf } from '../search/query-failure.tsx';
import { OWN_ZONE } from '../time-zone.ts';

const TYPING_MS = 400;

/** Returns the text as it was at the last pause in typing. */
function useSettled(typed: string): string {
  const [settled, setSettled] = useState(typed);
  useEffect(() => {
    const timer = window.setTimeout(() => setSettled(typed), TYPING_MS);
    return () => window.clearTimeout(timer);
  }, [typed]);
  return settled;
}

interface RecordsProps {
  readonly partition: string;
  /** The highest ID that has been trimmed. Records up to it leave the list. */
  readonly trimmedTo: number;
  /** Code of the error that the page already shows, so that it is not repeated. */
  readonly shownErrorCode: string | undefined;
}

export function Records({ partition, trimmedTo, shownErrorCode }: RecordsProps) {
  const [isPaused, setIsPaused] = useState(false);
  const [typed, setTyped] = useState('');
  const q = useSettled(typed).trimEnd();
  const [until, setUntil] = useState<number>();
  const [typedKey, setTypedKey] = useState('');
  const key = useSettled(typedKey);
  const [epoch, setEpoch] = useState(0);
  const { terms, hint, failure: invalid } = useMemo(() => checkFilter(q), [q]);
  // A scan knows only when records were written. Until means the time that they state, as on the Search page.
  const isScan = q === '' && until === undefined;
  const to = until === undefined ? '' : new Date(until).toISOString();
  const source = useMemo(() => {
    if (isScan) return scanSource(partition);
    return invalid ? undefined : searchSource({ partition, toTime: until }, withDatesIn(OWN_ZONE, q));
  }, [partition, q, until, epoch]);
  const isFollowing = until === undefined && !isPaused;
  const feed = useFeed(source, isFollowing);
  const list = withoutTrimmed(feed.list, trimmedTo);
  // Once a trim or drop has emptied the list, what it knows of older and newer records is outdated.
  useEffect(() => {
    if (list.records.length === 0 && feed.list.records.length > 0) setEpoch(epoch + 1);
  }, [trimmedTo]);
  const failure = invalid ?? (feed.failure?.code === shownErrorCode ? undefined : feed.failure);
  return (
    <Card
      title="Records"
      aside={
        <span class="buttons">
          <a href={hashOf({ partition, query: q, to })}>Explore</a>
          {until === undefined && (
            <Button label={isPaused ? 'Resume' : 'Pause'} onClick={() => setIsPaused(!isPaused)} />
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
            max="9999-12-31T00:00"
            onChange={({ currentTarget: { value } }) =>
              setUntil(value === '' ? undefined : Math.max(0, new Date(value).getTime()))
            }
          />
        </label>
        <Input label="Key" value={typedKey} change={setTypedKey} />
      </div>
      <p class="hint">
        {isScan ? 'Times are when the records were written' : 'Times are those that the records state'}, in{' '}
        {OWN_ZONE}.
      </p>
      {key !== '' && key === typedKey && <KeyLookup partition={partition} name={key} />}
      <QueryFailure query={q} failure={failure} />
      {source && (
        <FeedView
          feed={{ ...feed, list }}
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
    () => api.records.get.query({ partitionId: partition, key: name }),
    2000,
    `${partition} ${name}`,
  );
  if (found.failure?.code === 'NOT_FOUND') return <p class="note">No record has the key {name}.</p>;
  if (found.failure || found.value === undefined) return <FailureNote failure={found.failure} />;
  return <Rows records={[found.value]} />;
}
