/**
 * Follows a search by arrival: a new row goes to the top, whatever time it states. The stream starts a few seconds in
 * the past, so nothing falls between the first page and it.
 */
import { isAggregate, QUERY_LIMITS, type QueryRow } from '@mendlog/query';
import { authorization } from '../../api.ts';
import type { Search } from '../query.ts';
import { FIRST_PAGE_ROWS, type RowList } from './row-list.ts';

interface Arrival {
  readonly id: number;
  readonly timeMs: number;
  readonly eventTimeMs: number;
  /** Absent if a pipe has filtered the record out. */
  readonly row?: QueryRow;
}

/** The server sends a line every two seconds. */
const SILENCE_MS_MAX = 10_000;
/** How far the rows may fall behind before it is quicker to start over from the newest. */
const LAG_MS_MAX = 10_000;

/** Whether each record gives one row of its own, and the partitions can be tailed. Otherwise the search is repeated. */
export function hasArrivals({ pipes, scope }: Search, { partitions }: RowList): boolean {
  return (
    !pipes.some((pipe) => isAggregate(pipe) || pipe.kind === 'context') &&
    scope.consistency === undefined &&
    partitions.length <= QUERY_LIMITS.followedMax
  );
}

/** Yields `first` with the rows that have arrived, until the stream ends or falls behind. Throws if it breaks. */
export async function* withArrivals(
  search: Search,
  first: RowList,
  signal: AbortSignal,
): AsyncGenerator<RowList> {
  let arrived: Arrival[] = [];
  const partitions = new Set(first.partitions);
  let isCut = false;
  let delayMsMin = Number.POSITIVE_INFINITY;
  for await (const batch of batchesOf(search, signal)) {
    const matches = batch.filter(
      ({ row, eventTimeMs }) => row && eventTimeMs >= (search.scope.fromTime ?? 0),
    );
    arrived = [...arrived, ...matches].sort((a, b) => b.timeMs - a.timeMs || b.id - a.id);
    const fresh = arrived.flatMap(({ row }) => (row ? [row] : []));
    for (const { _partition } of fresh) if (typeof _partition === 'string') partitions.add(_partition);
    // A row without its version could be among the arrivals too.
    const keys = new Set(fresh.map(keyOf));
    const known = first.rows.filter((row) => keys.size === 0 || (row._version && !keys.has(keyOf(row))));
    const rows = [...fresh, ...known];
    isCut ||= rows.length > FIRST_PAGE_ROWS || rows.length < first.rows.length;
    arrived = arrived.slice(0, FIRST_PAGE_ROWS);
    const next = first.next ?? (isCut ? 'more' : undefined);
    yield {
      ...first,
      partitions: [...partitions],
      rows: rows.slice(0, FIRST_PAGE_ROWS),
      next,
      isByArrival: true,
    };
    // The lowest delay so far includes the offset between the clocks.
    const delayMs = performance.now() - (batch.at(-1)?.timeMs ?? Number.NaN);
    if (delayMs < delayMsMin) delayMsMin = delayMs;
    if (delayMs - delayMsMin > LAG_MS_MAX) return;
  }
}

const keyOf = ({ _partition, _version }: QueryRow) => `${_partition} ${_version}`;

async function* batchesOf({ text, scope }: Search, signal: AbortSignal): AsyncGenerator<Arrival[]> {
  const silence = new AbortController();
  const watch = () => window.setTimeout(() => silence.abort(), SILENCE_MS_MAX);
  let timer = watch();
  try {
    const response = await fetch(new URL('select/console/tail', document.baseURI), {
      method: 'POST',
      headers: authorization(),
      body: new URLSearchParams({ partition: scope.partition, q: text.trim() || '*' }),
      signal: AbortSignal.any([signal, silence.signal]),
    });
    if (!response.ok || response.body === null) throw new Error(await response.text());
    let rest = '';
    for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
      window.clearTimeout(timer);
      timer = watch();
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      yield lines.flatMap((line) => JSON.parse(line));
    }
  } finally {
    window.clearTimeout(timer);
  }
}
