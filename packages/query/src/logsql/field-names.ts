/** The names that the clients of VictoriaLogs know for the built-in fields, and rows under those names. */
import { quote } from '../filters/query-reader.js';
import type { Pipeline, QueryRow } from '../pipes/pipe.js';
import { addedFields, coversField, fieldUse } from '../pipes/pipeline-fields.js';

/** Each name in LogsQL, and the field that it stands for. A line's own field gives way, as in Loki. */
const NAMES = [
  ['_msg', '_message'],
  ['level', '_level'],
  ['level_extracted', 'level'],
  ['partition', '_partition'],
  ['partition_extracted', 'partition'],
  ['_stream', '_partition'],
] as const;
const HIDDEN = ['_raw', '_version'];

/** The name of a column as it was written. The parser has already replaced `_msg`. */
export function logsqlName(column: string): string {
  return column === '_message' ? '_msg' : column;
}

export class LogsqlNames {
  readonly #fields: ReadonlyMap<string, string>;
  /** The names of the fields that are not shown under just their own. */
  readonly #shown = new Map<string, string[]>();
  /** The column in which `field_names` lists the fields. */
  readonly #listing: string | undefined;

  /** `pipeline` has the names of LogsQL. A name that its pipes set, as `extract "<level>"` does, keeps that meaning. */
  constructor(pipeline: Pipeline) {
    const made = pipeline.pipes.flatMap((pipe) =>
      pipe.kind === 'stats' ? pipe.functions.map(({ name }) => name) : addedFields(pipe),
    );
    const isMade = (name: string): boolean => made.some((one) => coversField(one, name));
    const names = NAMES.filter(([name]) => name.startsWith('_') || !isMade(name.replace('_extracted', '')));
    this.#fields = new Map(names);
    const last = pipeline.pipes.findLast((pipe) => pipe.kind === 'stats');
    this.#listing = last?.keys.find(({ kind }) => kind === 'fieldName')?.name;
    const { columns } = fieldUse(pipeline);
    for (const name of HIDDEN) if (!columns?.includes(name)) this.#shown.set(name, []);
    for (const [name, field] of names)
      if (columns === undefined || name === '_msg' || columns.some((column) => coversField(column, name)))
        this.#shown.set(field, [...(this.#shown.get(field) ?? []), name]);
  }

  fieldOf(name: string): string {
    return this.#fields.get(name) ?? name;
  }

  namesOf(field: string): readonly string[] {
    return this.#shown.get(field) ?? [field];
  }

  /** Shows a result under the name that it has in the query as it was written. */
  showAs(field: string, name: string): void {
    this.#shown.set(field, [name]);
  }

  /** The fields of a row. As in VictoriaLogs, every value is text. */
  entriesOf(row: QueryRow): [string, string][] {
    const entries: [string, string][] = [];
    for (const [field, value] of Object.entries(row)) {
      const listed = field === this.#listing ? NAMES.find(([, own]) => own === value)?.[0] : undefined;
      const text =
        listed ?? (typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value));
      for (const name of this.namesOf(field))
        entries.push([name, name === '_stream' ? `{partition=${quote(text)}}` : text]);
    }
    return entries;
  }
}
