/** Matches over time. Click a bar or drag across several to zoom; or use the arrow keys, Shift and Enter. */
import { useEffect, useState } from 'preact/hooks';
import { type Failure, failureOf, searchApi } from '../api.ts';
import { pause, useIsVisible } from '../live.ts';
import type { Search } from '../records/sources.ts';
import { counted, instant, short } from '../words.ts';
import { type Buckets, countBuckets } from './buckets.ts';

const RECOUNT_MS = 3000;

export function useBuckets(
  search: Search | undefined,
  isFollowing: boolean,
): { buckets?: Buckets; failure?: Failure } {
  const [state, setState] = useState<{ search?: Search; buckets?: Buckets; failure?: Failure }>({});
  const isActive = useIsVisible() && isFollowing;
  useEffect(() => {
    if (search === undefined || (!isActive && state.search === search)) return undefined;
    const stop = new AbortController();
    const { signal } = stop;
    void (async () => {
      do {
        const startMs = Date.now();
        const count = (input: Search) => searchApi.count.query(input, { signal });
        const outcome = await countBuckets(search, startMs, count).then(
          (buckets) => ({ buckets }),
          (thrown) => ({ failure: failureOf(thrown) }),
        );
        if (!signal.aborted) setState({ search, ...outcome });
        // Counting takes at most a tenth of the time.
        await pause(Math.max(RECOUNT_MS, 9 * (Date.now() - startMs)));
      } while (isActive && !signal.aborted);
    })();
    return () => stop.abort();
  }, [search, isActive]);
  return state.search === search ? state : {};
}

interface HistogramProps {
  /** Undefined while counting. The element stays, so that it keeps the keyboard focus. */
  readonly buckets: Buckets | undefined;
  readonly onZoom: (fromMs: number, toMs: number) => void;
}

export function Histogram({ buckets, onZoom }: HistogramProps) {
  const { counts = [], startMs = 0, stepMs = 1 } = buckets ?? {};
  const [selection, setSelection] = useState<{ readonly anchor: number; readonly at: number }>();
  const clamp = (bar: number) => Math.max(0, Math.min(bar, counts.length - 1));
  const at = clamp(selection?.at ?? counts.length);
  const anchor = clamp(selection?.anchor ?? at);
  const [first, last] = [Math.min(anchor, at), Math.max(anchor, at)];
  const select = (bar: number, isExtended: boolean) =>
    setSelection({ anchor: isExtended ? anchor : clamp(bar), at: clamp(bar) });
  const timeOf = (bar: number) => startMs + bar * stepMs;
  const label = (bar: number) =>
    instant(timeOf(bar)).slice(0, stepMs < 1000 ? undefined : stepMs < 60_000 ? -4 : -7);
  const zoom = () => {
    if (counts.length > 0) onZoom(timeOf(first), timeOf(last + 1) - 1);
    setSelection(undefined);
  };
  const point = (event: PointerEvent & { currentTarget: HTMLElement }) => {
    const { currentTarget: chart, clientX, pointerId, type } = event;
    const { left, width } = chart.getBoundingClientRect();
    select(
      Math.floor(((clientX - left) / width) * counts.length),
      chart.hasPointerCapture(pointerId) && type !== 'pointerdown',
    );
    if (type === 'pointerdown' && event.button === 0) chart.setPointerCapture(pointerId);
  };
  const press = (event: KeyboardEvent) => {
    const bar = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: counts.length }[event.key];
    if (event.altKey || (bar === undefined && event.key !== 'Enter')) return;
    event.preventDefault();
    if (bar === undefined) zoom();
    else select(bar, event.shiftKey);
  };
  const most = Math.max(1, ...counts);
  const sum = counts.slice(first, last + 1).reduce((a, b) => a + b, 0);
  const selected = `${counted(sum, 'record')} from ${label(first)} to ${label(last + 1)}`;
  return (
    <figure class="histogram">
      <div
        role="slider"
        tabIndex={0}
        aria-label="Records over time. Arrow keys move, Shift extends, Enter zooms in."
        aria-valuemin={0}
        aria-valuemax={clamp(counts.length)}
        aria-valuenow={at}
        aria-valuetext={selected}
        data-most={counts.length > 0 ? short(most) : ''}
        onPointerDown={point}
        onPointerMove={point}
        onPointerUp={({ currentTarget, pointerId }) => currentTarget.hasPointerCapture(pointerId) && zoom()}
        onPointerLeave={() => setSelection(undefined)}
        onBlur={() => setSelection(undefined)}
        onKeyDown={press}
      >
        {counts.map((count, bar) => (
          <span
            class={selection && bar >= first && bar <= last ? 'selected' : undefined}
            style={{ '--share': count === 0 ? '0px' : `max(2px, ${(100 * count) / most}%)` }}
          />
        ))}
      </div>
      <figcaption>
        {counts.length > 0 && (
          <>
            <span>{label(0)}</span>
            <span>{selection ? selected : 'Click or drag to zoom in'}</span>
            <span>{label(counts.length)}</span>
          </>
        )}
      </figcaption>
    </figure>
  );
}
