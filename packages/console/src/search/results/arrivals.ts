/**
 * Follows a search by arrival: a new row goes to the top, whatever time it states. Below the arrivals is the first page
 * of the search, which is reloaded regularly so that removed records disappear.
 */
import {
  fieldUse,
  hasField,
  isAggregate,
  parsePipeline,
  type QueryRow,
  splitPipeline,
  subqueriesIn,
} from '@mendlog/query';
import { authorization } from '../../api.ts';
import type { Search } from '../query.ts';
import { PAUSE_FACTOR, type RunQuery } from '../use-query.ts';
import { FIRST_PAGE_ROWS, firstPage, type RowList } from './row-list.ts';
import { keyOf } from './stored-record.ts';

interface Arrival {
  readonly id: number;
  readonly timeMs: number;
  readonly eventTimeMs: number;
  readonly row: QueryRow;
}

const KEY_FIELDS = ['_partition', '_version'];
const RELOAD_MS = 4000;
/** The server sends a line every two seconds. */
const SILENCE_MS_MAX = 10_000;
/** How far the rows may fall behind before it is quicker to start over from the newest. */
const LAG_MS_MAX = 10_000;
/** A stream starts this much earlier than needed, so that nothing falls between it and what is known. */
const OVERLAP_MS = 5000;
/** The longest interruption whose arrivals are made up for. */
const REPLAY_MS_MAX = 3_600_000;

export class Arrivals {
  /** The search, with each `fields` pipe extended by the fields that identify a row. */
  readonly #search: Search;
  #arrived: readonly Arrival[] = [];
  #heardMs: number | undefined;

  constructor(search: Search) {
    const stages = splitPipeline(search.text).map((stage, i) =>
      search.pipes[i - 1]?.kind === 'fields' ? `${stage}\n, ${KEY_FIELDS}` : stage,
    );
    this.#search = { ...search, text: stages.join('|') };
  }

  /** Whether each record gives one row of its own, which a tail can deliver. */
  get isPossible(): boolean {
    const { text, pipes, scope } = this.#search;
    if (scope.consistency || pipes.some((pipe) => isAggregate(pipe) || pipe.kind === 'context')) return false;
    const pipeline = parsePipeline(text);
    const { removed } = fieldUse(pipeline);
    return subqueriesIn(pipeline).length === 0 && !KEY_FIELDS.some((name) => hasField(removed, name));
  }

  /** Shows the rows until the stream ends or falls behind, and resolves to the last. It can then be called again. */
  async follow(run: RunQuery, signal: AbortSignal, show: (list: RowList) => void): Promise<RowList> {
    let first = await this.#reload(run, signal);
    let loadedMs = performance.now();
    let delayMsMin = Number.POSITIVE_INFINITY;
    show(this.#above(first));
    this.#heardMs ??= Date.now();
    const awayMs = Math.min(Date.now() - this.#heardMs, REPLAY_MS_MAX);
    try {
      for await (const batch of batchesOf(this.#search, OVERLAP_MS + Math.max(0, awayMs), signal)) {
        this.#add(batch);
        if (performance.now() - loadedMs > Math.max(RELOAD_MS, PAUSE_FACTOR * first.tookMs)) {
          first = await this.#reload(run, signal);
          loadedMs = performance.now();
        }
        show({ ...this.#above(first), isLive: true });
        // The lowest delay so far includes the offset between the clocks.
        const delayMs = performance.now() - (batch.at(-1)?.timeMs ?? Number.NaN);
        if (delayMs < delayMsMin) delayMsMin = delayMs;
        if (delayMs - delayMsMin > LAG_MS_MAX) break;
      }
    } catch {
      // The next call reloads the page, which reports an error that lasts.
    }
    return this.#above(first);
  }

  #add(batch: readonly Arrival[]): void {
    this.#heardMs = Date.now();
    const matches = batch.filter(({ eventTimeMs }) => eventTimeMs >= (this.#search.scope.fromTime ?? 0));
    const byKey = new Map([...matches, ...this.#arrived].map((one) => [keyOf(one.row), one]));
    this.#arrived = [...byKey.values()]
      .sort((a, b) => b.timeMs - a.timeMs || b.id - a.id)
      .slice(0, FIRST_PAGE_ROWS);
  }

  /** Loads the first page, and forgets the arrivals that are neither on it nor still stored. */
  async #reload(run: RunQuery, signal: AbortSignal): Promise<RowList> {
    const first = await firstPage(this.#search, run);
    const listed = new Set(first.rows.map(keyOf));
    const others = this.#arrived.map(({ row }) => keyOf(row)).filter((key) => !listed.has(key));
    // If the check fails, the next reload repeats it.
    const removed = new Set(await removedAmong(others, signal).catch(() => []));
    this.#arrived = this.#arrived.filter(({ row }) => !removed.has(keyOf(row)));
    return first;
  }

  #above(first: RowList): RowList {
    const fresh = this.#arrived.map(({ row }) => row);
    const rows = [...new Map([...fresh, ...first.rows].map((row) => [keyOf(row), row])).values()];
    const next = first.next ?? (rows.length > FIRST_PAGE_ROWS ? 'more' : undefined);
    return { ...first, rows: rows.slice(0, FIRST_PAGE_ROWS), next, isByArrival: true };
  }
}

async function post(route: string, parameters: Record<string, string>, signal: AbortSignal) {
  const response = await fetch(new URL(`select/console/${route}`, document.baseURI), {
    method: 'POST',
    headers: authorization(),
    body: new URLSearchParams(parameters),
    signal,
  });
  if (!response.ok || response.body === null) throw new Error(await response.text());
  return response.body;
}

async function removedAmong(keys: readonly string[], signal: AbortSignal): Promise<string[]> {
  if (keys.length === 0) return [];
  const body = await post('removed', { records: keys.join() }, signal);
  return (await new Response(body).json()).removed;
}

async function* batchesOf(
  { text, scope }: Search,
  offsetMs: number,
  signal: AbortSignal,
): AsyncGenerator<Arrival[]> {
  const silence = new AbortController();
  const watch = () => window.setTimeout(() => silence.abort(), SILENCE_MS_MAX);
  let timer = watch();
  try {
    const parameters = { partition: scope.partition, q: text.trim() || '*', start_offset: `${offsetMs}ms` };
    const body = await post('tail', parameters, AbortSignal.any([signal, silence.signal]));
    let rest = '';
    for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
      window.clearTimeout(timer);
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      yield lines.flatMap((line) => JSON.parse(line));
      timer = watch();
    }
  } finally {
    window.clearTimeout(timer);
  }
}
