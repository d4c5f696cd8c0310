/** Matches over time, stacked by level. Click a bar or drag across several to zoom; or use the arrow keys, Shift and Enter. */
import { useMemo, useState } from 'preact/hooks';
import { counted, instant, number } from '../../format-numbers-and-times.ts';
import { useZone } from '../../time-zone.ts';
import { levelTerm } from '../fields.ts';
import type { Buckets } from './buckets.ts';
import type { Drawing } from './series.ts';
import { PLOT_INSET, TimeChart } from './time-chart.tsx';

/** The share of the chart's height that even a single record gets, so that it stays visible. */
const VISIBLE_SHARE = 0.015;

interface HistogramProps {
  /**
   * The counts to draw, or undefined while they load. The chart stays mounted meanwhile, to keep the keyboard focus.
   */
  readonly buckets: Buckets | undefined;
  readonly onZoom: (fromMs: number, toMs: number) => void;
  readonly onFilter: (term: string) => void;
}

export function Histogram({ buckets, onZoom, onFilter }: HistogramProps) {
  const { levels = [], startMs = 0, stepMs = 1 } = buckets ?? {};
  const zone = useZone();
  const bars = levels[0]?.counts.length ?? 0;
  const drawing = useMemo(() => buckets && stacked(buckets), [buckets]);
  const [selection, setSelection] = useState<{ readonly anchor: number; readonly at: number }>();
  const clamp = (bar: number) => Math.max(0, Math.min(bar, bars - 1));
  const at = clamp(selection?.at ?? bars);
  const anchor = clamp(selection?.anchor ?? at);
  const [first, last] = [Math.min(anchor, at), Math.max(anchor, at)];
  const select = (bar: number, isExtended: boolean) =>
    setSelection({ anchor: isExtended ? anchor : clamp(bar), at: clamp(bar) });
  const timeOf = (bar: number) => startMs + bar * stepMs;
  const label = (bar: number) =>
    instant(timeOf(bar), zone).slice(0, stepMs < 1000 ? undefined : stepMs < 60_000 ? -4 : -7);
  const zoom = () => {
    if (sum > 0) onZoom(timeOf(first), timeOf(last + 1) - 1);
    setSelection(undefined);
  };
  const point = (event: PointerEvent & { currentTarget: HTMLElement }) => {
    const { currentTarget: chart, clientX, pointerId, type } = event;
    const { left, width } = chart.getBoundingClientRect();
    select(
      Math.floor(((clientX - left) / width) * bars),
      chart.hasPointerCapture(pointerId) && type !== 'pointerdown',
    );
    if (type === 'pointerdown' && event.button === 0) chart.setPointerCapture(pointerId);
  };
  const press = (event: KeyboardEvent) => {
    const bar = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: bars }[event.key];
    if (event.altKey || (bar === undefined && event.key !== 'Enter')) return;
    event.preventDefault();
    if (bar === undefined) zoom();
    else select(bar, event.shiftKey);
  };
  const sumOf = (counts: readonly number[]) => counts.reduce((a, b) => a + b, 0);
  const sum = sumOf(levels.flatMap(({ counts }) => counts.slice(first, last + 1)));
  const selected = `${counted(sum, 'record')} from ${label(first)} to ${label(last + 1)}`;
  return (
    <figure class="histogram">
      <TimeChart height={150} drawing={drawing}>
        <div
          role="slider"
          tabIndex={0}
          aria-label="Records over time. Arrow keys move, Shift extends, Enter zooms in."
          aria-valuemin={0}
          aria-valuemax={clamp(bars)}
          aria-valuenow={at}
          aria-valuetext={selected}
          style={{ inset: PLOT_INSET }}
          onPointerDown={point}
          onPointerMove={point}
          onPointerUp={({ currentTarget, pointerId }) => currentTarget.hasPointerCapture(pointerId) && zoom()}
          onPointerLeave={() => setSelection(undefined)}
          onBlur={() => setSelection(undefined)}
          onKeyDown={press}
        >
          {selection && bars > 0 && (
            <span
              style={{ left: `${(100 * first) / bars}%`, width: `${(100 * (last + 1 - first)) / bars}%` }}
            />
          )}
        </div>
      </TimeChart>
      <figcaption>
        <ul class="legend">
          {levels.map(({ level, counts }) => (
            <li key={level} style={{ '--colour': `var(--level-${level})` }}>
              <button
                type="button"
                class="bare"
                title="Show only this level"
                onClick={() => onFilter(levelTerm(level))}
              >
                {level === 'none' ? 'no level' : level}{' '}
                {number(sumOf(selection ? counts.slice(first, last + 1) : counts))}
              </button>
            </li>
          ))}
        </ul>
        {bars > 0 && <span>{selection ? selected : 'Click or drag to zoom in'}</span>}
      </figcaption>
    </figure>
  );
}

/**
 * Builds stacked bars from overlapping series: each level is drawn up to the sum of itself and the more severe levels,
 * which are drawn over it.
 */
function stacked({ levels, startMs, stepMs }: Buckets): Drawing {
  const sumAt = (bar: number, count: number) =>
    levels.slice(0, count).reduce((sum, { counts }) => sum + (counts[bar] ?? 0), 0);
  let tops = levels[0]?.counts.map(() => 0) ?? [];
  const least = Math.floor(VISIBLE_SHARE * Math.max(...tops.map((_, bar) => sumAt(bar, levels.length))));
  const layers = levels
    .map(({ level, counts }, i) => {
      tops = tops.map((below, bar) => (counts[bar] ? Math.max(below + least, sumAt(bar, i + 1)) : below));
      return { level, tops };
    })
    .reverse();
  return {
    timesMs: tops.map((_, bar) => startMs + (bar + 0.5) * stepMs),
    rangeMs: [startMs, startMs + tops.length * stepMs],
    series: layers.map(({ level, tops: values }) => ({ label: level, colour: `--level-${level}`, values })),
    kind: 'bars',
  };
}
