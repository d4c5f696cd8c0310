/** The LogsQL routes that return counts over time, and the results of `stats` in the format of Prometheus. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import { ALL_TIME, addedFields, fieldUse, hasField, logsqlName, NO_LIMIT, quote } from '@mendlog/query';
import { groupInSlices, listInSlices, sortInSlices } from '@mendlog/transport/in-slices';
import { invalid, type Parameters } from './parameters.ts';
import type { Aggregate, LogsqlRequest, Range, WrittenPipe } from './request.ts';
import { HITS } from './values.ts';

const STEPS_MAX = 50_000;
/** The limit of steps times series in `hits`, which also lists the steps without a match. */
const POINTS_MAX = 250_000;

interface Sample {
  readonly metric: Record<string, string>;
  readonly time: string | undefined;
  readonly value: string;
}

export async function hits(request: LogsqlRequest): Promise<object> {
  const [{ parameters }, { clock }] = [request, request.exchange.context];
  const [{ window, steps }, fields] = [stepsOf(parameters), [...new Set(parameters.list('field'))]];
  const { stepMs } = steps;
  const stats = `stats by (${fields.map(quote).join(', ')}) count() as ${HITS}`;
  const { rows, warnings } = await request.aggregate([...request.recordPipes, stats], { window, steps });
  const timeOf = (row: Aggregate['rows'][number]): number => Date.parse(row.get('_time') ?? '');
  const totalOf = (own: Aggregate['rows']): number =>
    own.reduce((sum, row) => sum + Number(row.get(HITS)), 0);
  const byId = await groupInSlices(clock, rows, (row) =>
    JSON.stringify(fields.map((name) => [name, row.get(name) ?? ''])),
  );
  const totalled = byId.entries().map(([id, own]) => ({ id, own, total: totalOf(own) }));
  const groups = await sortInSlices(clock, await listInSlices(clock, totalled), (a, b) => b.total - a.total);
  const others = groups.splice(parameters.count('fields_limit') ?? NO_LIMIT).flatMap(({ own }) => own);
  if (others.length > 0) groups.push({ id: '[]', own: others, total: totalOf(others) });
  // The rows are in the order of their times.
  const [first, last] = [rows[0], rows.at(-1)];
  if (first === undefined || last === undefined) return { hits: [], warnings };
  const fromMs = window.fromMs > ALL_TIME.fromMs ? window.fromMs : timeOf(first);
  const toMs = window.toMs < ALL_TIME.toMs ? window.toMs : timeOf(last);
  const length = stepCount({ fromMs, toMs }, stepMs);
  if (length * groups.length > POINTS_MAX)
    throw new MendlogError(
      'TOO_LARGE',
      `the result has over ${POINTS_MAX} points; use a longer step or fields_limit`,
    );
  const textOf = (step: number): string => new Date(fromMs + step * stepMs).toISOString().replace('.000', '');
  const timestamps = await listInSlices(clock, Array(length).keys().map(textOf));
  const series = (await sortInSlices(clock, groups, (a, b) => (a.id < b.id ? -1 : 1)))
    .values()
    .map(({ id, own, total }) => {
      const values = timestamps.map(() => 0);
      for (const row of own) {
        const at = Math.floor((timeOf(row) - fromMs) / stepMs);
        values[at] = (values[at] ?? 0) + Number(row.get(HITS));
      }
      return { fields: Object.fromEntries(JSON.parse(id)), timestamps, values, total };
    });
  return { hits: series, warnings };
}

export async function statsQuery(request: LogsqlRequest): Promise<object> {
  const labels = labelsOf(request.pipes);
  const { rows, warnings, mistakes = [] } = await request.aggregate(request.pipes);
  // Alerts use this route, and a mistyped name must not look like a log without errors.
  if (mistakes.length > 0) throw invalid(`the result would be wrong: ${mistakes.join('; ')}`);
  const seconds = request.parameters.timeMs / 1000;
  const result = samplesOf(rows, labels).map(({ metric, time, value }) => ({
    metric: { ...metric, ...(time !== undefined && { _time: time }) },
    value: [seconds, value],
  }));
  return { status: 'success', data: { resultType: 'vector', result }, warnings };
}

export async function statsQueryRange(request: LogsqlRequest): Promise<object> {
  const range = stepsOf(request.parameters);
  const { pipes, recordPipes } = request;
  const labels = labelsOf(pipes);
  const unfit = pipes[recordPipes.length];
  if (unfit !== undefined && unfit.kind !== 'stats')
    throw invalid(`the pipe "${unfit.text.trim()}" cannot be applied to each step of a range`);
  const { rows, warnings } = await request.aggregate(pipes, range);
  if (rows.some((row) => !row.has('_time'))) throw invalid('the pipes after stats must keep _time');
  const { clock } = request.exchange.context;
  const series = await groupInSlices(clock, samplesOf(rows, labels), ({ metric }) => JSON.stringify(metric));
  const result = series.values().map((samples) => ({
    metric: samples[0]?.metric,
    values: samples
      .map(({ time = '', value }) => [Date.parse(time) / 1000, value] as const)
      .sort(([a], [b]) => a - b),
  }));
  return { status: 'success', data: { resultType: 'matrix', result }, warnings };
}

/** Returns the steps, and the requested range widened to whole steps. */
function stepsOf(parameters: Parameters): Required<Range> {
  const [stepMs, offsetMs] = [parameters.durationMs('step'), parameters.durationMs('offset', '0')];
  if (stepMs < 1) throw invalid('step must be at least 1ms');
  const startOf = (ms: number): number => Math.floor((ms + offsetMs) / stepMs) * stepMs - offsetMs;
  const { fromMs, toMs } = parameters.window;
  const [hasStart, hasEnd] = [fromMs > ALL_TIME.fromMs, toMs < ALL_TIME.toMs];
  const window = {
    fromMs: hasStart ? startOf(fromMs) : fromMs,
    toMs: hasEnd ? startOf(toMs) + stepMs - 1 : toMs,
  };
  if (hasStart && hasEnd) stepCount(window, stepMs);
  return { steps: { stepMs, offsetMs }, window };
}

/** Throws TOO_LARGE. */
function stepCount({ fromMs, toMs }: TimeWindow, stepMs: number): number {
  const count = Math.floor((toMs - fromMs) / stepMs) + 1;
  if (count <= STEPS_MAX) return count;
  throw new MendlogError(
    'TOO_LARGE',
    `the range has ${count} steps, and the limit is ${STEPS_MAX}; use a longer step`,
  );
}

/** The fields that tell the series apart: the keys of the last `stats` and any other text, as later pipes leave them. */
function labelsOf(pipes: readonly WrittenPipe[]): string[] {
  const at = pipes.findLastIndex(({ kind }) => kind === 'stats');
  const stats = pipes[at];
  if (stats?.kind !== 'stats' || stats.functions.length === 0)
    throw invalid('the query needs a pipe such as "| stats count()"');
  let labels = [...stats.keys, ...stats.functions.filter(({ kind }) => kind === 'row_any')].map(
    ({ name }) => name,
  );
  for (const pipe of pipes.slice(at + 1)) {
    if (pipe.kind === 'rename' && !pipe.text.includes('*'))
      for (const { from, to } of pipe.pairs) labels = labels.map((name) => (name === from ? to : name));
    else if (pipe.kind === 'copy' && !pipe.text.includes('*'))
      for (const { from, to } of pipe.pairs)
        labels = [...labels.filter((name) => name !== to), ...(labels.includes(from) ? [to] : [])];
    else if (pipe.kind === 'format') labels.push(pipe.from);
    else if (!['filter', 'sort', 'math', 'replace', 'fields', 'delete'].includes(pipe.kind))
      throw invalid(`the pipe "${pipe.text.trim()}" cannot follow stats here`);
    else if (pipe.kind === 'math') labels = labels.filter((name) => !addedFields(pipe).includes(name));
  }
  const { columns = [] } = fieldUse({ pipes });
  return labels.filter((name) => name !== '_time' && hasField(columns, name)).map(logsqlName);
}

/** One sample for each result in each row. */
function samplesOf(rows: Aggregate['rows'], labels: readonly string[]): IteratorObject<Sample> {
  return rows.values().flatMap((row) => {
    const own = Object.fromEntries(labels.map((name) => [name, row.get(name) ?? '']));
    return [...row]
      .filter(([name]) => name !== '_time' && !labels.includes(name))
      .map(([name, value]) => ({
        metric: { __name__: name, ...own },
        time: row.get('_time'),
        value: value || 'NaN',
      }));
  });
}
