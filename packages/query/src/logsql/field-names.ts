/** The names that the clients of VictoriaLogs know for the built-in fields, and rows under those names. */
import { quote } from '../filters/query-reader.ts';
import type { Pipe, Pipeline, QueryRow } from '../pipes/pipe.ts';
import { addedFields, coversField, fieldUse } from '../pipes/pipeline-fields.ts';

type Names = readonly (readonly [name: string, field: string])[];

/** Each name in LogsQL, and the field that it stands for. A line's own field gives way, as in Loki. */
const NAMES: Names = [
  ['_msg', '_message'],
  ['level', '_level'],
  ['level_extracted', 'level'],
  ['partition', '_partition'],
  ['partition_extracted', 'partition'],
  ['_stream', '_partition'],
];

/** The name of a column as it was written. The parser has already replaced `_msg`. */
export function logsqlName(column: string): string {
  return column === '_message' ? '_msg' : column;
}

/** The names that hold after these pipes. One that a pipe spells out, as `extract "<level>"` does, means its result. */
function namesAfter(pipes: readonly Pipe[]): Names {
  const made = pipes.flatMap((pipe) =>
    pipe.kind === 'stats' ? pipe.functions.map(({ name }) => name) : addedFields(pipe),
  );
  return NAMES.filter(([name]) => !made.includes(name.replace('_extracted', '')));
}

export function fieldAfter(pipes: readonly Pipe[], name: string): string {
  return namesAfter(pipes).find(([own]) => own === name)?.[1] ?? name;
}

export interface RowNames {
  namesOf(field: string): readonly string[];
  /** The fields of a row. As in VictoriaLogs, every value is text. */
  entriesOf(row: QueryRow): [string, string][];
}

/** Names the results of the query `translated` as its original, `written`, does. */
export function rowNamesOf(written: Pipeline, translated: Pipeline): RowNames {
  const { columns } = fieldUse(written);
  const shown = new Map<string, string[]>();
  for (const name of ['_raw', '_version']) if (!columns?.includes(name)) shown.set(name, []);
  for (const [name, field] of namesAfter(written.pipes))
    if (columns === undefined || columns.some((column) => coversField(logsqlName(column), name)))
      shown.set(field, [...(shown.get(field) ?? []), name]);
  // A function without an alias is named after its text.
  const [before, after] = [written, translated].map(({ pipes }) =>
    pipes.findLast((pipe) => pipe.kind === 'stats'),
  );
  for (const [i, { name }] of after?.functions.entries() ?? [])
    if (name.includes('('))
      shown.set(name, [(before?.functions[i]?.name ?? name).replace(/\b_message\b/g, '_msg')]);
  const listing = after?.keys.find(({ kind }) => kind === 'fieldName')?.name;
  const namesOf = (field: string): readonly string[] => shown.get(field) ?? [field];
  return {
    namesOf,
    entriesOf(row) {
      const entries: [string, string][] = [];
      for (const field of Object.keys(row)) {
        const own = row[field];
        const value = (field === listing && NAMES.find(([, listed]) => listed === own)?.[0]) || (own ?? '');
        const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
        for (const name of namesOf(field))
          entries.push([name, name === '_stream' ? `{partition=${quote(text)}}` : text]);
      }
      return entries;
    },
  };
}
