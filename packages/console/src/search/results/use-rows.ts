/** Loads the rows of a search, and follows it. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { useIsVisible } from '../../live.ts';
import type { Search } from '../query.ts';
import { type Outcome, useQuery } from '../use-query.ts';
import { Arrivals } from './arrivals.ts';
import { firstPage, type RowList, withNextPage } from './row-list.ts';

const FOLLOW_MS = 1000;

export interface Rows extends Outcome<RowList> {
  readonly isLoading: boolean;
  /**
   * Loads the next page of older rows. The caller has to stop following, since new records do not appear afterwards.
   */
  readonly loadOlder: () => void;
}

export function useRows(search: Search | undefined, isFollowing: boolean): Rows {
  const arrivals = useMemo(() => search && new Arrivals(search), [search]);
  // A stream takes one of the browser's six connections to the server, so a hidden page has none.
  const isStreamed = useIsVisible() && isFollowing && arrivals?.isPossible;
  const first = useQuery<RowList>(
    search &&
      ((run, signal, show) => (isStreamed ? arrivals.follow(run, signal, show) : firstPage(search, run))),
    [search],
    isFollowing ? FOLLOW_MS : undefined,
  );
  const [request, setRequest] = useState<{ readonly search: Search | undefined; readonly shown: RowList }>();
  useLayoutEffect(() => {
    if (isFollowing) setRequest(undefined);
  }, [isFollowing]);
  const shown = request?.search === search ? request?.shown : undefined;
  const longer = useQuery(search && shown && ((run) => withNextPage(shown, search, run)), [request]);
  const latest = shown ? longer : first;
  const value = latest.value ?? shown;
  const isLoading = !latest.value && !latest.failure;
  const loadOlder = () => {
    if (value && !isLoading) setRequest({ search, shown: value });
  };
  return { ...latest, ...(value && { value }), isLoading, loadOlder };
}
