/** Rows under the names that the clients of VictoriaLogs know for the built-in fields. */
import { LOGSQL_NAMES, logsqlNameOf } from '../filters/logsql-dialect.ts';
import { quote } from '../filters/query-reader.ts';
import type { Pipe, QueryRow } from '../pipes/pipe.ts';
import { coversField, fieldUse } from '../pipes/pipeline-fields.ts';

/** The name of a column as it was written. The parser has already replaced `_msg`. */
export function logsqlName(column: string): string {
  return column === '_message' ? '_msg' : column;
}

export interface RowNames {
  namesOf(field: string): readonly string[];
  /** The fields of a row. As in VictoriaLogs, every value is text. */
  entriesOf(row: QueryRow): [string, string][];
}

/** Names the results of pipes, which have the names of fields as they were written. */
export function rowNamesOf(pipes: readonly Pipe[]): RowNames {
  const { columns } = fieldUse({ pipes });
  const shown = new Map<string, string[]>();
  for (const name of ['_raw', '_version']) if (!columns?.includes(name)) shown.set(name, []);
  for (const [name, field] of LOGSQL_NAMES)
    if (columns === undefined || columns.some((column) => coversField(logsqlName(column), name)))
      shown.set(field, [...(shown.get(field) ?? []), name]);
  const stats = pipes.findLast((pipe) => pipe.kind === 'stats');
  const listing = stats?.keys.find(({ kind }) => kind === 'fieldName')?.name;
  const namesOf = (field: string): readonly string[] => shown.get(field) ?? [field];
  return {
    namesOf,
    entriesOf(row) {
      const entries: [string, string][] = [];
      for (const field of Object.keys(row)) {
        const value = field === listing ? logsqlNameOf(String(row[field])) : (row[field] ?? '');
        const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
        for (const name of namesOf(field))
          entries.push([name, name === '_stream' ? `{partition=${quote(text)}}` : text]);
      }
      return entries;
    },
  };
}
