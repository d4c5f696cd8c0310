/** A time-series chart with one line per node. */
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { short } from '../words.ts';

interface Line {
  readonly name: string;
  /** The oldest first; all lines end now. */
  readonly values: readonly number[];
}

interface PlotProps {
  readonly title: string;
  readonly unit: string;
  readonly lines: readonly Line[];
  readonly stepMs: number;
}

const HEIGHT = 130;
const COLOURS = ['--line-1', '--line-2', '--line-3', '--line-4', '--line-5', '--line-6'];

export function Plot({ title, unit, lines, stepMs }: PlotProps) {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const names = lines.map(({ name }) => name).join();

  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const make = () => {
      plot.current?.destroy();
      plot.current = new uPlot(optionsFor(element, lines), dataOf(lines, stepMs), element);
    };
    make();
    const resized = new ResizeObserver(() =>
      plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    resized.observe(element);
    const theme = matchMedia('(prefers-color-scheme: dark)');
    theme.addEventListener('change', make);
    return () => {
      resized.disconnect();
      theme.removeEventListener('change', make);
      plot.current?.destroy();
      plot.current = undefined;
    };
  }, [names]);
  useEffect(() => plot.current?.setData(dataOf(lines, stepMs)), [lines]);

  const now = lines.map(({ name, values }) => `${name} ${short(values.at(-1) ?? 0)}`).join(', ');
  return (
    <figure>
      <figcaption>
        {title} <span>{unit}</span>
      </figcaption>
      <div ref={place} role="img" aria-label={`${title}, ${unit}, now: ${now}`} />
    </figure>
  );
}

/** Minutes ago, up to now. */
const MINUTES = [-10, -8, -6, -4, -2, 0];

function optionsFor(element: HTMLElement, lines: readonly Line[]): uPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name);
  const axis = {
    stroke: colour('--muted'),
    grid: { stroke: colour('--grid'), width: 1 },
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, range: [MINUTES[0] ?? 0, 0] },
      y: { range: (_, __, most) => [0, Math.max(most * 1.1, 1)] },
    },
    axes: [
      {
        ...axis,
        size: 26,
        splits: () => MINUTES,
        values: (_, splits) => splits.map((minute) => (minute === 0 ? 'now' : `${-minute} min`)),
      },
      { ...axis, size: 44, values: (_, splits) => splits.map(short) },
    ],
    series: [
      {},
      ...lines.map(({ name }, i) => ({
        label: name,
        stroke: colour(COLOURS[i % COLOURS.length] ?? ''),
        width: 2,
        points: { show: false },
      })),
    ],
  };
}

function dataOf(lines: readonly Line[], stepMs: number): uPlot.AlignedData {
  const steps = Math.max(2, ...lines.map(({ values }) => values.length));
  const minutes = Array.from({ length: steps }, (_, i) => (-(steps - 1 - i) * stepMs) / 60_000);
  const padded = lines.map(({ values }) => [
    ...Array.from({ length: steps - values.length }, () => null),
    ...values,
  ]);
  return [minutes, ...padded];
}

/** One legend for all charts on a page. */
export function Legend({ names }: { names: readonly string[] }) {
  return (
    <ul class="legend">
      {names.map((name, i) => (
        <li key={name} style={{ '--colour': `var(${COLOURS[i % COLOURS.length]})` }}>
          {name}
        </li>
      ))}
    </ul>
  );
}
