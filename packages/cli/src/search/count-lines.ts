/** Prints the result of `mendlog search --count`: the total, or one row per group. */
import type { CountGroup, CountResult } from '@mendlog/client';
import { shownValue, valueForPerson } from '../records/shown-value.js';
import { printRows } from '../terminal/table.js';

interface CountFormat {
  readonly by?: string;
  readonly every?: number;
  readonly json?: boolean;
  readonly raw?: boolean;
}

export function printCounts({ total, groups }: CountResult, { by, every, json, raw }: CountFormat): void {
  const isGrouped = by !== undefined || every !== undefined;
  if (json) process.stdout.write((isGrouped ? groups : [{ count: total }]).map(jsonLine).join(''));
  else if (!isGrouped) process.stdout.write(`${total}\n`);
  else {
    const valueCell = ({ value }: CountGroup) =>
      value && (raw ? valueForPerson(Buffer.from(value)) : jsonOf(value));
    const columns = {
      ...(every === undefined ? {} : { time: timeOf }),
      ...(by === undefined ? {} : { value: valueCell }),
      count: ({ count }: CountGroup) => count,
    };
    printRows(groups, columns, {});
  }
}

/** Formats a group as a line of JSON. Its value is copied as text, because parsing could round a large number. */
function jsonLine(group: CountGroup): string {
  const time = group.timeMs === undefined ? '' : `"time":"${timeOf(group)}",`;
  const value = group.value === undefined ? '' : `"value":${jsonOf(group.value)},`;
  return `{${time}${value}"count":${group.count}}\n`;
}

function jsonOf(value: string): string | undefined {
  const shown = shownValue(Buffer.from(value));
  return 'json' in shown ? shown.json : undefined;
}

function timeOf({ timeMs = 0 }: CountGroup): string {
  return new Date(timeMs).toISOString();
}
