/**
 * Loads records into a list, and follows new ones. Following subscribes first and then loads the newest page, so
 * that nothing falls between the two. If the subscription fails or falls behind, it starts over, which also
 * makes it poll where a proxy passes no WebSockets.
 */
import type { TailEvent } from '@mendlog/node';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Failure, failureOf } from '../failure.ts';
import { pause, useIsVisible } from '../live.ts';
import { type Entry, NO_RECORDS, type Page, type RecordList, withArrivals, withOlder } from './list.ts';
import { openTail } from './tail.ts';

export interface Source {
  /**
   * Fetches a page: at the previous page's cursor `next` if given, else from the record `last` on, else the first page.
   */
  page(start: { next?: string | undefined; last?: Entry | undefined }, signal: AbortSignal): Promise<Page>;
  readonly partitionId: string;
  readonly query?: string;
}

interface FeedState {
  readonly list: RecordList;
  readonly isLoading: boolean;
  /** Whether records are pushed by the server rather than polled. */
  readonly isLive?: boolean;
  /** The latest records that were trimmed before they could be shown. */
  readonly gap?: TailEvent['gaps'][number];
  readonly failure?: Failure | undefined;
}

export interface Feed extends FeedState {
  /**
   * Loads the next page of older records. The caller has to stop following, or new records would push them out again.
   */
  readonly loadOlder: () => void;
}

type Update = (change: Partial<FeedState>) => void;

const RENDER_MS = 250;
const RESTART_MS = 1000;
const LOADING: FeedState = { list: NO_RECORDS, isLoading: true };

/**
 * Loads the records of `source`, and with `isFollowing` keeps adding new ones. A new `source` object starts a new list.
 * Without one, nothing is loaded.
 */
export function useFeed(source: Source | undefined, isFollowing: boolean): Feed {
  const [stored, setStored] = useState({ ...LOADING, source });
  const state = stored.source === source ? stored : LOADING;
  const isActive = useIsVisible() && isFollowing;
  const running = useRef<AbortController | undefined>(undefined);
  const run = (task: (from: Source, update: Update, signal: AbortSignal) => Promise<void>) => {
    if (source === undefined) return;
    running.current?.abort();
    running.current = new AbortController();
    const { signal } = running.current;
    const update: Update = (change) => {
      if (!signal.aborted)
        setStored((before) => ({ ...(before.source === source ? before : LOADING), source, ...change }));
    };
    task(source, update, signal).catch((thrown) => update({ failure: failureOf(thrown), isLoading: false }));
  };
  const load = (list: RecordList) =>
    run(async (from, update, signal) => {
      update({ isLoading: true });
      update({ list: await extended(list, from, signal), isLoading: false, failure: undefined });
    });
  useEffect(() => {
    if (isActive) run(follow);
    else if (state.isLoading) load(state.list);
    return () => running.current?.abort();
  }, [source, isActive]);
  return { ...state, loadOlder: () => load(state.list) };
}

/**
 * Extends the list with older records. Pages can be empty or repeat known records, so this reads until the list has an
 * older last record, or no page is left.
 */
async function extended(list: RecordList, source: Source, signal: AbortSignal): Promise<RecordList> {
  const last = list.records.at(-1);
  let longer = list;
  do longer = withOlder(longer, await source.page({ next: longer.next, last }, signal));
  while (longer.hasOlder && longer.records.at(-1) === last);
  return longer;
}

async function follow(source: Source, update: Update, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const attempt = new AbortController();
    let loadMs = 0;
    try {
      loadMs = await followOnce(source, update, AbortSignal.any([signal, attempt.signal]));
    } catch (thrown) {
      const failure = failureOf(thrown);
      update({ failure, isLoading: false, isLive: false });
      if (failure.code === 'BAD_REQUEST') return;
    } finally {
      attempt.abort();
    }
    // A slow search is repeated less often.
    await pause(Math.max(RESTART_MS, 3 * loadMs));
  }
}

/**
 * Subscribes, loads the newest page, and adds arriving records until the subscription fails or falls behind. Returns
 * how long that page took to load, in milliseconds.
 */
async function followOnce(source: Source, update: Update, signal: AbortSignal): Promise<number> {
  const { partitionId, query } = source;
  let list = NO_RECORDS;
  const onEvent = ({ records, gaps }: TailEvent) => {
    const entries = records.map((record) => ({ ...record, partitionId }));
    list = withArrivals(list, entries);
    for (const gap of gaps) if (gap.cause === 'trim') update({ gap });
  };
  const tail = await openTail(partitionId, { query, signal, onEvent });
  const startMs = performance.now();
  const first = await extended(NO_RECORDS, source, signal);
  const loadMs = performance.now() - startMs;
  const merged = withArrivals(first, list.records);
  list = { ...merged, hasOlder: merged.hasOlder || list.hasOlder, late: [] };
  let shown: RecordList | undefined;
  while (!signal.aborted) {
    if (list !== shown) update({ list, isLoading: false, isLive: tail.isLive(), failure: undefined });
    shown = list;
    if (!tail.isLive()) break;
    await pause(RENDER_MS);
  }
  return loadMs;
}
