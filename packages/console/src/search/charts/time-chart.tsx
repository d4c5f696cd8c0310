/** Draws values over time with uPlot, in the page's colours and at the width of its container. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { Drawing } from './series.ts';
import 'uplot/dist/uPlot.min.css';
import { DAY_MS, instant, short } from '../../format-numbers-and-times.ts';
import { OWN_ZONE, useZone } from '../../time-zone.ts';

const [TOP, RIGHT, BOTTOM, LEFT] = [8, 36, 42, 50];
/** The area inside the axes, for an element that covers it. */
export const PLOT_INSET = `${TOP}px ${RIGHT}px ${BOTTOM}px ${LEFT}px`;
const WHOLE_STEPS = Array.from({ length: 15 }, (_, power) =>
  [1, 2, 5].map((digit) => digit * 10 ** power),
).flat();

interface TimeChartProps {
  readonly height: number;
  readonly drawing: Drawing | undefined;
  readonly children?: ComponentChildren;
}

export function TimeChart({ height, drawing, children }: TimeChartProps) {
  const zone = useZone();
  const place = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = place.current;
    if (element === null || drawing === undefined) return undefined;
    const size = () => ({ width: element.clientWidth, height });
    const data: uPlot.AlignedData = [drawing.timesMs, ...drawing.series.map(({ values }) => values)];
    const plot = new uPlot({ ...size(), ...optionsFor(drawing, element, zone) }, data, element);
    const observer = new ResizeObserver(() => plot.width !== element.clientWidth && plot.setSize(size()));
    observer.observe(element);
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    scheme.onchange = () => plot.redraw();
    return () => {
      scheme.onchange = null;
      observer.disconnect();
      plot.destroy();
    };
  }, [drawing, zone]);
  return (
    <div class="chart" style={{ minHeight: `${height}px` }}>
      <div ref={place} />
      {children}
    </div>
  );
}

function optionsFor(
  { kind, rangeMs, series }: Drawing,
  element: HTMLElement,
  zone: string,
): Omit<uPlot.Options, 'width' | 'height'> {
  // A canvas understands neither variables nor light-dark(), so the element resolves them.
  const resolved = (variable: string) => () => {
    element.style.outlineColor = `var(${variable})`;
    return getComputedStyle(element).outlineColor;
  };
  const grid = { stroke: resolved('--grid'), width: 1 };
  const axis = {
    stroke: resolved('--muted'),
    font: '12px system-ui, sans-serif',
    grid,
    ticks: { ...grid, size: 4 },
    gap: 3,
  };
  const paths = kind === 'bars' ? uPlot.paths.bars?.({ size: [0.86, Number.POSITIVE_INFINITY] }) : undefined;
  const isWhole = series.every(({ values }) => values.every((value) => Number.isInteger(value ?? 0)));
  return {
    ms: 1,
    ...(zone !== OWN_ZONE && { tzDate: (ms) => uPlot.tzDate(new Date(ms), zone) }),
    padding: [TOP, RIGHT, 0, 0],
    legend: { show: !paths },
    cursor: { show: !paths, y: false, drag: { x: false } },
    scales: {
      x: { range: rangeMs },
      y: { range: (_, min, max) => [Math.min(0, min), max > 0 ? 1.05 * max : 1] },
    },
    axes: [
      {
        ...axis,
        size: BOTTOM,
        space: 85,
        values: (_, ticks, _axis, _space, stepMs) => timeLabels(ticks, stepMs, zone),
      },
      {
        ...axis,
        size: LEFT,
        space: 22,
        values: (_, ticks) => ticks.map(short),
        ...(isWhole && { incrs: WHOLE_STEPS }),
      },
    ],
    series: [
      { value: (_, ms) => (ms === null ? '--' : instant(ms, zone)) },
      ...series.map(({ label, colour }) =>
        paths
          ? { label, paths, width: 0, fill: resolved(colour), points: { show: false } }
          : {
              label,
              width: 2,
              stroke: resolved(colour),
              points: { show: true, size: 4, fill: resolved(colour) },
            },
      ),
    ],
  };
}

/** Formats the ticks of the time axis. The date appears below the first time of each day. */
function timeLabels(ticksMs: readonly number[], stepMs: number, zone: string): string[] {
  const parts = ticksMs.map((ms) => instant(ms, zone).split(' '));
  return parts.map(([date = '', time = ''], i) => {
    if (stepMs >= DAY_MS) return date;
    const clock = time.slice(0, stepMs < 1000 ? 12 : stepMs < 60_000 ? 8 : 5);
    return date === parts[i - 1]?.[0] ? clock : `${clock}\n${date}`;
  });
}
