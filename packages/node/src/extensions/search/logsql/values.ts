/** The LogsQL routes that list names and values with their counts. A partition is a stream, whose one field is `partition`. */

import { escapeRegex, quote } from '@mendlog/query';
import { listInSlices, sortInSlices } from '@mendlog/transport/in-slices';
import type { LogsqlRequest } from './request.ts';

interface Counted {
  readonly value: string;
  readonly hits: number;
}

interface Values {
  readonly values: Counted[];
  readonly warnings?: readonly string[] | undefined;
}

/** The name of the count, which must differ from that of every field. */
export const HITS = '_mendlog_hits';

export async function fieldNames(request: LogsqlRequest): Promise<Values> {
  const query = request.compose([...request.pipes, 'field_names']);
  const { rows, warnings } = await request.run(query, request.exchange.context);
  const { names } = request.compose(request.pipes);
  const values = rows
    .values()
    .flatMap((row) => names.namesOf(String(row.name)).map((value) => ({ value, hits: Number(row.hits) })));
  return { values: await mostFirst(request, values), warnings };
}

export async function streamFieldNames(request: LogsqlRequest): Promise<Values> {
  const { rows, warnings } = await request.aggregate([...request.pipes, `stats count() as ${HITS}`]);
  const hits = Number(rows[0]?.get(HITS));
  return { values: await mostFirst(request, hits > 0 ? [{ value: 'partition', hits }] : []), warnings };
}

export async function streamFieldValues(request: LogsqlRequest): Promise<Values> {
  return request.parameters.required('field') === 'partition' ? await fieldValues(request) : { values: [] };
}

/** Without a limit, too many values are refused instead of being left out. */
export async function fieldValues(
  request: LogsqlRequest,
  field = request.parameters.required('field'),
): Promise<Values> {
  const limit = request.parameters.count('limit');
  const [name, part] = [quote(field), request.parameters.text('filter')];
  const { rows, warnings } = await request.aggregate([
    ...request.pipes,
    ...(part === undefined || field === '_stream' ? [] : [`filter ${name}:~${quote(escapeRegex(part))}`]),
    limit === undefined
      ? `stats by (${name}) count() as ${HITS}`
      : `top ${limit} by (${name}) hits as ${HITS}`,
  ]);
  const values = rows.values().map((row) => ({ value: row.get(field) ?? '', hits: Number(row.get(HITS)) }));
  return { values: await mostFirst(request, values), warnings };
}

/** Also applies the parameter `filter`. */
async function mostFirst(
  { parameters, exchange }: LogsqlRequest,
  values: Iterable<Counted>,
): Promise<Counted[]> {
  const [part, { clock }] = [parameters.text('filter') ?? '', exchange.context];
  const kept = (await listInSlices(clock, values)).filter(({ value }) => value.includes(part));
  return await sortInSlices(clock, kept, (a, b) => b.hits - a.hits || (a.value < b.value ? -1 : 1));
}
