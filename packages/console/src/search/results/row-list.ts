/** The rows on screen: consecutive pages of one result. */
import type { Span } from '../charts/series.ts';
import { type Search, timesOf } from '../query.ts';
import type { Result, RunQuery } from '../use-query.ts';

export interface RowList extends Result {
  /** The first rows were dropped to make space for later pages. */
  readonly hasNewer?: boolean;
  /** Whether a result that cannot be paged, such as a sorted one, was cut off at PAGE_ROWS rows. */
  readonly isTruncated?: boolean;
  /** The rows are in order of arrival, so `next` does not continue them. It only tells that there are more. */
  readonly isByArrival?: boolean;
  /** Arrivals are being received, and not only found by repeating the search. */
  readonly isLive?: boolean;
  /** The times that a result of `stats` covers. */
  readonly span?: Span;
}

export const FIRST_PAGE_ROWS = 200;
export const PAGE_ROWS = 1000;
const LOADED_MAX = 20_000;
const CHARS_MAX = 32_000_000;

export async function firstPage(search: Search, run: RunQuery): Promise<RowList> {
  const { scope, text: q, isPaged, pipes, zone } = search;
  if (isPaged) return await run({ ...scope, q, limit: FIRST_PAGE_ROWS });
  if (pipes.some(({ kind }) => kind === 'stats')) {
    const nowMs = Date.now();
    const { fromTime, toTime = fromTime === undefined ? undefined : nowMs } = timesOf(search, nowMs);
    return { ...(await run({ ...scope, q, timeZone: zone })), span: { fromTime, toTime } };
  }
  const result = await run({ ...scope, q, limit: PAGE_ROWS + 1 });
  return { ...result, rows: result.rows.slice(0, PAGE_ROWS), isTruncated: result.rows.length > PAGE_ROWS };
}

export async function withNextPage(shown: RowList, search: Search, run: RunQuery): Promise<RowList> {
  const { scope, text } = search;
  const list = shown.isByArrival ? await firstPage(search, run) : shown;
  if (list !== shown && list.next === undefined) return list;
  const page = await run({ ...scope, q: text, limit: PAGE_ROWS, cursor: list.next });
  const all = [...list.rows, ...page.rows];
  let chars = 0;
  const lastDropped = all.findLastIndex((row, i) => {
    chars += JSON.stringify(row).length;
    return all.length - i > LOADED_MAX || chars > CHARS_MAX;
  });
  return {
    ...list,
    rows: all.slice(lastDropped + 1),
    next: page.next,
    hasNewer: list.hasNewer || lastDropped >= 0,
  };
}
