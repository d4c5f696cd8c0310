/** Loads a partition's records, newest first, and polls for new ones. */
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { api, type Failure, failureOf, type Responses } from './api.ts';

export type Entry = Responses['records']['scan']['records'][number];

const PAGE = 100;
/** Maximum number of records kept while following. */
const KEPT_MAX = 2000;
const FOLLOW_MS = 1000;

export interface Feed {
  /** The newest first. */
  readonly records: readonly Entry[];
  /** Whether older records can be loaded. */
  readonly hasMore: boolean;
  readonly isLoading: boolean;
  readonly failure: Failure | undefined;
  readonly more: () => void;
}

/** Shows records up to the time `until`. Without it, follows new records unless paused. */
export function useFeed(
  partitionId: string,
  { until, isPaused }: { until: number | undefined; isPaused: boolean },
): Feed {
  const [records, setRecords] = useState<readonly Entry[]>([]);
  const [next, setNext] = useState<string>();
  const [isLoading, setIsLoading] = useState(true);
  const [failure, setFailure] = useState<Failure>();
  const newest = useRef<string | undefined>(undefined);
  newest.current = records[0]?.version;

  const load = useCallback(
    async (to: string | undefined) => {
      setIsLoading(true);
      try {
        const time = until === undefined ? {} : { toTime: until };
        const page = await api().records.scan.query({ partitionId, reverse: true, limit: PAGE, to, ...time });
        setRecords((before) => (to === undefined ? page.records : [...before, ...page.records]));
        setNext(page.next);
        setFailure(undefined);
      } catch (thrown) {
        const error = failureOf(thrown);
        // A partition does not exist until its first write.
        if (error.code !== 'NOT_FOUND') setFailure(error);
      }
      setIsLoading(false);
    },
    [partitionId, until],
  );
  useEffect(() => void load(undefined), [load]);

  useEffect(() => {
    if (isPaused || until !== undefined) return undefined;
    // The cleanup can run while a request is in flight, when there is no timer to clear.
    let isStopped = false;
    const follow = async () => {
      if (document.hidden) return;
      const last = newest.current;
      const from = last === undefined ? {} : { from: last };
      try {
        const page = await api().records.scan.query({ partitionId, limit: PAGE, ...from });
        if (isStopped) return;
        const fresh = page.records.filter(({ version }) => version !== last).reverse();
        if (fresh.length > 0) setRecords((before) => [...fresh, ...before].slice(0, KEPT_MAX));
        setFailure(undefined);
      } catch (thrown) {
        const error = failureOf(thrown);
        if (!isStopped && error.code !== 'NOT_FOUND') setFailure(error);
      }
    };
    let timer = window.setTimeout(async function poll() {
      await follow();
      if (!isStopped) timer = window.setTimeout(poll, FOLLOW_MS);
    }, FOLLOW_MS);
    return () => {
      isStopped = true;
      window.clearTimeout(timer);
    };
  }, [partitionId, until, isPaused]);

  return { records, hasMore: next !== undefined, isLoading, failure, more: () => void load(next) };
}
