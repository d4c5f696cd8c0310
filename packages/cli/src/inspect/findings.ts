/** Parses sampled records as a query would, and summarizes their formats, times, levels and fields. */
import {
  BUILT_IN_FIELDS,
  type CompiledPlan,
  type Matcher,
  planQuery,
  type QueryRow,
  type Reading,
  reportingFormat,
  timeZoneNamed,
} from '@mendlog/query';
import { matcherInput } from '../records/matcher-input.ts';
import type { SampledRecord } from './samples.ts';

const FIELDS_MAX = 200;
const EXAMPLES_MAX = 10;
const TEXT_LENGTH_MAX = 200;

export interface Findings {
  readonly records: number;
  /** The number of records per detected format and, in `levels`, per log level. */
  readonly formats: Readonly<Record<string, number>>;
  readonly levels: Readonly<Record<string, number>>;
  /** The number and time range of the records that state a time. */
  readonly time: {
    readonly records: number;
    readonly withoutZone: number;
    readonly zone: string;
    readonly earliest: string | undefined;
    readonly latest: string | undefined;
  };
  readonly fields: readonly { name: string; records: number; example: string }[];
  readonly hasMoreFields: boolean;
  readonly notUnderstood: {
    readonly records: number;
    readonly examples: readonly { at: number; problem: string; text: string }[];
  };
}

interface Line {
  readonly at: number;
  readonly row: QueryRow;
  readonly format: string;
  readonly time: 'none' | 'local' | 'zoned';
  readonly problem: string | undefined;
}

export function findingsOf(matcher: Matcher, records: readonly SampledRecord[], reading: Reading): Findings {
  const plan = matcher.compilePlan(planQuery('*'));
  const read = readerOf(plan, reading);
  const lines = records.map(read);
  const times = lines.flatMap(({ time, row }) => (time === 'none' ? [] : String(row._time))).sort();
  const failed = lines.flatMap(({ at, problem, row }) =>
    problem ? { at, problem, text: shortened(row._raw) } : [],
  );
  return {
    records: lines.length,
    formats: tally(lines.map(({ format }) => format)),
    time: {
      records: times.length,
      withoutZone: lines.filter(({ time }) => time === 'local').length,
      zone: reading.name,
      earliest: times[0],
      latest: times.at(-1),
    },
    levels: tally(lines.map(({ row }) => String(row._level ?? 'none'))),
    ...fieldsOf(lines),
    notUnderstood: { records: failed.length, examples: failed.slice(0, EXAMPLES_MAX) },
  };
}

function readerOf(plan: CompiledPlan, reading: Reading): (record: SampledRecord) => Line {
  const { format } = reading;
  const reporting = { ...reading, format: reportingFormat(format) };
  const [utc, elsewhere] = ['UTC', '+00:01'].map((zone) => plan.on('', { ...timeZoneNamed(zone), format }));
  return ({ at, value, timeMs }) => {
    const frames = matcherInput([{ value, timeMs }]);
    const { _fit, _format, ...row } = plan.rows(frames, reporting).rows[0] ?? {};
    // Parse the time with two default zones. If the results are equal, the record states its own zone.
    const stated = utc?.match(frames).timesMs[0] === elsewhere?.match(frames).timesMs[0] ? 'zoned' : 'local';
    const time = row._time_fallback === undefined ? stated : 'none';
    const fits = (bit: number): boolean => (Number(_fit) & bit) !== 0;
    const problems = [
      [format?.reads.pattern && !fits(1), 'does not match the pattern'],
      [row._time_fallback === 'unreadable', 'unreadable time'],
      [time === 'none', 'no time'],
      [format?.reads.time && !fits(2), 'the time does not fit the format'],
      [format?.reads.level && !fits(4), 'the level does not fit the format'],
    ] as const;
    return {
      at,
      row,
      time,
      format: String(_format || 'unknown'),
      problem: problems.find(([has]) => has)?.[1],
    };
  };
}

function fieldsOf(lines: readonly Line[]): Pick<Findings, 'fields' | 'hasMoreFields'> {
  const fields = new Map<string, Findings['fields'][number]>();
  for (const { row } of lines)
    for (const [name, value] of Object.entries(row)) {
      if (BUILT_IN_FIELDS.includes(name) && name !== '_message') continue;
      const field = fields.getOrInsertComputed(name, () => ({
        name: shortened(name),
        records: 0,
        example: shortened(value),
      }));
      field.records++;
    }
  const sorted = [...fields.values()].sort((a, b) => b.records - a.records);
  return { fields: sorted.slice(0, FIELDS_MAX), hasMoreFields: sorted.length > FIELDS_MAX };
}

/** Counts how often each name occurs, the most frequent first. */
function tally(names: readonly string[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([, a], [, b]) => b - a));
}

function shortened(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value ?? null);
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}
