/** `/select/logsql/query`: all matching rows, as lines of JSON or as CSV. */

import { MendlogError } from '@mendlog/core';
import { fieldUse, logsqlName, NO_LIMIT, SPREADSHEET_CSV } from '@mendlog/query';
import { inSlices } from '@mendlog/transport/in-slices';
import { stringify } from 'csv-stringify/sync';
import { withinRateLimit } from '../../../api/calls/json-subscription.ts';
import { StreamedResponse } from '../../../api/http/streamed-response.ts';
import { invalid } from './parameters.ts';
import type { LogsqlRequest, WrittenPipe } from './request.ts';
import { fieldNames } from './values.ts';

interface Format {
  readonly type: string;
  readonly header: string;
  lineOf(entries: readonly [string, string][]): string;
}

/** As many as a spreadsheet has. */
const CSV_COLUMNS_MAX = 16_384;

export async function sendRows(request: LogsqlRequest): Promise<void> {
  const { parameters, exchange } = request;
  const limit = parameters.count('limit');
  let [skipped, left] = limit === undefined ? [0, Infinity] : [parameters.count('offset') ?? 0, limit];
  const query = request.compose(pipesOf(request, skipped + left));
  const { type, header, lineOf } = await formatOf(request);
  const [context, stream] = [exchange.streamed('finite'), new StreamedResponse(exchange.response, type)];
  for (let [cursor, start]: [string | undefined, string] = [undefined, header]; ;) {
    const { rows, next, mistakes, partitions } = await request.run(query, context, cursor);
    // The response has no place for a warning, so an empty one would hide the mistake.
    if (mistakes !== undefined && rows.length === 0 && next === undefined && partitions.length > 0)
      throw invalid(`nothing matches: ${mistakes.join('; ')}`);
    const shown = rows.slice(skipped, skipped + left);
    [skipped, left, cursor] = [Math.max(0, skipped - rows.length), left - shown.length, next];
    const lines = shown.values().map((row) => lineOf(query.names.entriesOf(row)));
    for await (const slice of inSlices(context.clock, lines)) {
      await stream.write(start + slice.join(''));
      start = '';
    }
    if (cursor === undefined || left === 0) break;
    await withinRateLimit(context, stream.signal);
  }
  exchange.response.end();
}

function pipesOf(
  { parameters, pipes, recordPipes }: LogsqlRequest,
  rowsMax: number,
): (WrittenPipe | string)[] {
  const direction = parameters.text('sort_direction') ?? 'desc';
  if (direction !== 'asc' && direction !== 'desc') throw invalid('sort_direction must be asc or desc');
  const kinds = pipes.map(({ kind }) => kind);
  if (kinds.includes('context') && (direction === 'asc' || parameters.extraFilters.length > 0))
    throw invalid('stream_context cannot be combined with extra filters or sort_direction=asc');
  // A limit would make these aggregates. Elsewhere even the highest is useful, because it gives pages their largest size.
  if (/context|sort.*filter/.test(kinds.join())) return [...pipes];
  const order = direction === 'asc' && recordPipes.length === pipes.length ? ['sort by (_time)'] : [];
  // The whole line is half of a row, and is not shown unless `fields` names it.
  const trimmed = kinds.includes('fields') || kinds.includes('stats') ? [] : ['delete _raw'];
  return [...pipes, ...order, `limit ${Math.min(rowsMax, NO_LIMIT - 1)}`, ...trimmed];
}

async function formatOf(request: LogsqlRequest): Promise<Format> {
  const format = request.parameters.text('format');
  if (format === undefined) return { type: 'application/stream+json', header: '', lineOf: jsonLine };
  if (format !== 'csv') throw invalid('format must be csv, or left out for lines of JSON');
  const { columns: written = ['*'] } = fieldUse({ pipes: request.pipes });
  const named = written.map(logsqlName);
  const isFixed =
    request.pipes.some(({ kind }) => kind === 'stats') && !named.some((name) => name.endsWith('*'));
  // A name in `fields` also covers the fields below it.
  const found = isFixed ? named : (await fieldNames(request)).values.map(({ value }) => value);
  if (found.length > CSV_COLUMNS_MAX)
    throw new MendlogError(
      'TOO_LARGE',
      `CSV has at most ${CSV_COLUMNS_MAX} columns; select them with | fields`,
    );
  const columns = [...new Set([...named.filter((name) => found.includes(name)), ...found.toSorted()])];
  // A negative number is no formula.
  const cellOf = (text: string | undefined): string | number | undefined =>
    text && String(Number(text)) === text ? Number(text) : text;
  return {
    type: 'text/csv; charset=utf-8',
    header: stringify([columns], SPREADSHEET_CSV),
    lineOf(entries) {
      const row = new Map(entries);
      return stringify([columns.map((name) => cellOf(row.get(name)))], SPREADSHEET_CSV);
    },
  };
}

/** A row as a line of JSON. As in VictoriaLogs, empty values are left out, and so is a row that has no other. */
export function jsonLine(entries: readonly [string, string][]): string {
  let members = '';
  for (const [name, value] of entries)
    if (value !== '') members += `,${JSON.stringify(name)}:${JSON.stringify(value)}`;
  return members && `{${members.slice(1)}}\n`;
}
