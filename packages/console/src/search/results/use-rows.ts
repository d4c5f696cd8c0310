/** Loads the rows of a search, and follows it. */
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Search } from '../query.ts';
import { type Outcome, useQuery } from '../use-query.ts';
import { hasArrivals, withArrivals } from './arrivals.ts';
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
  const first = useQuery<RowList>(
    search &&
      (async (run, signal, show) => {
        const page = await firstPage(search, run);
        if (!isFollowing || !hasArrivals(search, page)) return page;
        show(page);
        let list = page;
        try {
          for await (list of withArrivals(search, page, signal)) show(list);
        } catch {
          // The next attempt reloads the page, which reports an error that lasts.
        }
        return list;
      }),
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
