/** A time-series chart with one line per node. */
import { short } from '../format-numbers-and-times.ts';

interface Line {
  readonly name: string;
  /** The samples, `stepMs` apart and oldest first. The last one is drawn at the current time. */
  readonly values: readonly number[];
}

interface PlotProps {
  readonly title: string;
  readonly unit: string;
  readonly lines: readonly Line[];
  readonly stepMs: number;
}

const COLOURS = 6;
/** The time axis, in minutes ago. */
const MINUTES = [10, 8, 6, 4, 2, 0];
const SPAN_MS = 10 * 60_000;

const colourOf = (line: number) => `var(--line-${(line % COLOURS) + 1})`;

export function Plot({ title, unit, lines, stepMs }: PlotProps) {
  const most = Math.max(1, ...lines.flatMap(({ values }) => values));
  const magnitude = 10 ** Math.floor(Math.log10(most));
  const top = Math.ceil(most / magnitude) * magnitude;
  const pointsOf = (values: readonly number[]) =>
    values
      .map(
        (value, i) =>
          `${100 - (100 * (values.length - 1 - i) * stepMs) / SPAN_MS},${99 - (98 * value) / top}`,
      )
      .join(' ');
  const now = lines.map(({ name, values }) => `${name} ${short(values.at(-1) ?? 0)}`).join(', ');
  return (
    <figure>
      <figcaption>
        {title} <span>{unit}</span>
      </figcaption>
      <div class="plot" role="img" aria-label={`${title}, ${unit}, now: ${now}`}>
        <div class="values">
          {[top, top / 2, 0].map((value) => (
            <span>{short(value)}</span>
          ))}
        </div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path d="M0 1h100M0 50h100M0 99h100" />
          {lines.map(({ values }, i) => (
            <polyline points={pointsOf(values)} style={{ stroke: colourOf(i) }} />
          ))}
        </svg>
        <div class="minutes">
          {MINUTES.map((minutes) => (
            <span class="tick">{minutes === 0 ? 'now' : `${minutes} min`}</span>
          ))}
        </div>
      </div>
    </figure>
  );
}

/** One legend for all charts on a page. */
export function Legend({ names }: { names: readonly string[] }) {
  return (
    <ul class="legend">
      {names.map((name, i) => (
        <li key={name} style={{ '--colour': colourOf(i) }}>
          {name}
        </li>
      ))}
    </ul>
  );
}
