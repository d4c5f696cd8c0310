/** Charts one column of a `stats` result: as lines if it is grouped by time, and otherwise as a bar per group. */
import { addedFields, type Pipe, type QueryRow } from '@mendlog/query';
import { useMemo } from 'preact/hooks';
import { number } from '../../format-numbers-and-times.ts';
import { excerpt } from '../../records/highlight.ts';
import { groupLabel, linesOf, numberIn, type Span } from './series.ts';
import { TimeChart } from './time-chart.tsx';

const BARS_MAX = 50;

interface StatsChartProps {
  readonly pipes: readonly Pipe[];
  readonly rows: readonly QueryRow[];
  readonly span: Span | undefined;
  readonly chosen: string;
  readonly onChoose: (name: string) => void;
}

export function StatsChart({ pipes, rows, span, chosen, onChoose }: StatsChartProps) {
  const stats = pipes.findLast((pipe) => pipe.kind === 'stats');
  const functions = useMemo(() => {
    if (stats === undefined) return [];
    // List first what a later pipe computes, such as a ratio, because that is the point of the query.
    const computed = [...new Set(pipes.slice(pipes.indexOf(stats)).flatMap(addedFields))];
    return [
      ...computed.map((name) => ({ name, kind: 'math' })),
      ...stats.functions.filter(({ name }) => !computed.includes(name)),
    ].filter(({ name }) => rows.some((row) => numberIn(row, name) !== null));
  }, [pipes, rows]);
  const shown = functions.find(({ name }) => name === chosen) ?? functions[0];
  const keys = stats?.keys.filter(({ kind }) => kind !== 'time').map(({ name }) => name) ?? [];
  const lines = useMemo(() => {
    const time = stats?.keys.find(({ kind }) => kind === 'time');
    if (shown === undefined || time?.kind !== 'time' || rows[0]?._time === undefined) return undefined;
    // After `top`, `limit` or `filter`, a missing row need not be an empty bucket.
    const isComplete = stats === pipes.at(-1) && stats?.ranked === undefined;
    const empty = isComplete && ['count', 'count_uniq', 'sum'].includes(shown.kind) ? 0 : null;
    return linesOf(rows, { name: shown.name, keys, stepMs: time.step, empty, span });
  }, [rows, shown]);
  if (shown === undefined) return <p class="note">This result has no numbers to draw.</p>;
  const [drawn, groups] = lines ? [lines.series.length, lines.groups] : [BARS_MAX, rows.length];
  return (
    <>
      <p class="buttons hint">
        <label>
          Value{' '}
          <select value={shown.name} onChange={({ currentTarget }) => onChoose(currentTarget.value)}>
            {functions.map(({ name }) => (
              <option value={name}>{name}</option>
            ))}
          </select>
        </label>
        {drawn < groups && `The ${drawn} highest of ${number(groups)} groups. The table has all of them.`}
      </p>
      {lines ? (
        <TimeChart height={320} drawing={lines} />
      ) : (
        <Bars rows={rows} keys={keys} name={shown.name} />
      )}
    </>
  );
}

/** Draws a bar for each of the BARS_MAX largest values, in the order of the result's rows. */
function Bars({ rows, keys, name }: { rows: readonly QueryRow[]; keys: readonly string[]; name: string }) {
  const sizeOf = (row: QueryRow = {}) => Math.abs(numberIn(row, name) ?? 0);
  const highest = useMemo(
    () => rows.toSorted((a, b) => sizeOf(b) - sizeOf(a)).slice(0, BARS_MAX),
    [rows, name],
  );
  return (
    <table class="bars">
      <tbody>
        {rows
          .filter((row) => highest.includes(row))
          .map((row) => (
            <tr>
              <th scope="row" class="value">
                {excerpt(groupLabel(row, keys) || name)}
              </th>
              <td class="number">
                {numberIn(row, name)?.toLocaleString('en', { maximumFractionDigits: 6 })}
              </td>
              <td>
                <span
                  class="bar"
                  style={{ '--share': `${(100 * sizeOf(row)) / (sizeOf(highest[0]) || 1)}%` }}
                />
              </td>
            </tr>
          ))}
      </tbody>
    </table>
  );
}
