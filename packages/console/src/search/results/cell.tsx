/** One value of a result. */

import { instant } from '../../format-numbers-and-times.ts';
import { FieldText } from '../../records/details.tsx';
import { lineOf } from '../../records/highlight.ts';
import { useZone } from '../../time-zone.ts';
import { LEVELS, textOf } from '../cells.ts';

interface CellProps {
  readonly name: string;
  readonly value: unknown;
  readonly highlighted?: RegExp | undefined;
}

/**
 * Renders a value. `_level` becomes a badge and `_time` a local time, but only if the value is valid, because a query
 * can give those names to any value.
 */
export function Cell({ name, value, highlighted }: CellProps) {
  const zone = useZone();
  const text = textOf(value);
  if (name === '_level' && LEVELS.includes(text)) return <span class={`level ${text}`}>{text}</span>;
  const timeMs = name === '_time' && text.endsWith('Z') ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(timeMs))
    return <FieldText name={name} text={text} pieces={lineOf(text, [], () => highlighted)} />;
  return (
    <time dateTime={text} title={text}>
      {instant(timeMs, zone)}
    </time>
  );
}
