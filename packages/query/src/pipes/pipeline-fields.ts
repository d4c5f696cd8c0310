/** Which fields a query reads, and which it returns. */

import { similarName } from '@mendlog/core';
import { ALL_RECORDS, partsOf, type Query, requiredParts } from '../filters/query.ts';
import { BUILT_IN_FIELDS, type Pipe, type Pipeline, type QueryRow } from './pipe.ts';

export interface FieldUse {
  /** The names and `prefix*` patterns that are read from records. */
  readonly read: readonly string[];
  /** The field names and patterns of the result. Undefined if the query returns whole rows. */
  readonly columns: readonly string[] | undefined;
  /** The names and patterns that have been deleted or renamed. */
  readonly removed: readonly string[];
  /** One warning for each field that is used after a pipe has removed it. */
  readonly warnings: readonly string[];
}

/** Maps the usual field names of other log systems to the built-in fields, for suggestions. */
const BUILT_IN_ALIASES: ReadonlyMap<string, string> = new Map([
  ['msg', '_message'],
  ['severity', '_level'],
  ['timestamp', '_time'],
]);

export function fieldUse({ filter = ALL_RECORDS, pipes = [] }: Partial<Pipeline>): FieldUse {
  const read = new Set(fieldsIn(filter));
  const warnings: string[] = [];
  const added: string[] = [];
  let removed: string[] = [];
  let columns: readonly string[] | undefined;
  for (const pipe of pipes) {
    // A term without a field needs `_raw`: after a sort, that field is searched instead of the stored record.
    const seeksWords = filtersOf(pipe)
      .flatMap(partsOf)
      .some((part) => part.kind !== 'not' && !('field' in part));
    if (seeksWords && columns === undefined) read.add('_raw');
    for (const field of inputsOf(pipe)) {
      const isAdded = added.some((name) => coversField(name, field)) && !hasField(BUILT_IN_FIELDS, field);
      if (columns === undefined && !isAdded) read.add(field);
      if (columns === undefined && removed.some((name) => coversField(name, field)))
        warnings.push(`a previous pipe has removed the field ${field}`);
      if (columns !== undefined && !hasField(columns, field))
        warnings.push(unknownField(field, columns, 'the previous pipes return no'));
    }
    const names = addedFields(pipe);
    added.push(...names);
    removed = [...removed, ...removedFields(pipe)].filter((name) => !hasField(names, name));
    columns = columnsAfter(pipe, columns);
  }
  return { read: [...read], columns, removed, warnings };
}

/** The names and patterns of the fields that a pipe sets in the rows that pass through it. */
export function addedFields(pipe: Pipe): readonly string[] {
  switch (pipe.kind) {
    case 'extract':
      return pipe.placeholders.flatMap(({ name }) => name || []);
    case 'regexp':
      return pipe.names;
    case 'unpack':
      return pipe.fields.map((name) => pipe.prefix + name);
    case 'math':
      return pipe.results.map(({ name }) => name);
    case 'rename':
    case 'copy':
      return pipe.pairs.map(({ to }) => to);
    case 'format':
    case 'replace':
      return [pipe.from];
    default:
      return [];
  }
}

export function removedFields(pipe: Pipe): readonly string[] {
  if (pipe.kind === 'rename') return pipe.pairs.map(({ from }) => from);
  return pipe.kind === 'delete' ? pipe.fields : [];
}

function columnsAfter(pipe: Pipe, columns: FieldUse['columns']): FieldUse['columns'] {
  if (pipe.kind === 'stats') return [...pipe.keys, ...pipe.functions].map(({ name }) => name);
  if (pipe.kind === 'fields') return pipe.fields;
  if (columns === undefined) return undefined;
  if (pipe.kind === 'rename') return [...new Set(pipe.pairs.reduce(renamed, columns))];
  const kept = columns.filter((name) => !removedFields(pipe).some((removed) => coversField(removed, name)));
  return [...new Set([...kept, ...addedFields(pipe)])];
}

function renamed(columns: readonly string[], { from, to }: { from: string; to: string }): readonly string[] {
  const stem = (name: string): string => name.replace(/\*$/, '');
  return columns.flatMap((name) => {
    if (coversField(from, name)) return stem(to) + name.slice(stem(from).length);
    return coversField(name, from) ? [name, to] : name;
  });
}

/** Whether any of the names is the field, contains it or is a part of it. Either side may be `prefix*`. */
export function hasField(names: readonly string[], field: string): boolean {
  return names.some((name) => coversField(name, field) || coversField(field, name));
}

export function coversField(pattern: string, name: string): boolean {
  return name === pattern || name.startsWith(pattern.endsWith('*') ? pattern.slice(0, -1) : `${pattern}.`);
}

export function unknownField(field: string, known: readonly string[], subject: string): string {
  const nearest = nearestField(field, known);
  return `${subject} field ${field}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
}

export function nearestField(field: string, known: readonly string[]): string | undefined {
  return (
    known.find((name) => name === BUILT_IN_ALIASES.get(field)) ??
    known.find((name) => name.toLowerCase().endsWith(`.${field.toLowerCase()}`)) ??
    similarName(field, known)
  );
}

/** Fields that some record must have for the query to return these rows. */
export function provenFields({ filter, pipes }: Pipeline, rows: readonly QueryRow[]): string[] {
  const [stats, ...later] = pipes.filter((pipe) => pipe.kind === 'stats');
  // Without groups, stats returns a row of zeros and nulls for no records.
  const hasMatch = rows.some((row) => Object.values(row).some(Boolean));
  if (!hasMatch || later.length > 0 || pipes.some((pipe) => addedFields(pipe).length > 0)) return [];
  const keys = stats?.keys.filter(({ name }) => rows.some((row) => row[name])) ?? [];
  return [...requiredFields(filter), ...keys.map(({ field }) => field)];
}

export function requiredFields(filter: Query): string[] {
  return requiredParts(filter).flatMap((part) => ('field' in part ? fieldsIn(part) : []));
}

/** The terms of all filters and conditions in a query. */
export function termsIn({ filter = ALL_RECORDS, pipes = [] }: Partial<Pipeline>): Query[] {
  return [filter, ...pipes.flatMap(filtersOf)].flatMap(partsOf).filter(({ kind }) => kind !== 'not');
}

/** The distinct texts of a query's subqueries. */
export function subqueriesIn(pipeline: Partial<Pipeline>): string[] {
  return [...new Set(termsIn(pipeline).flatMap((term) => (term.kind === 'subquery' ? term.text : [])))];
}

export function filtersOf(pipe: Pipe): Query[] {
  if (pipe.kind === 'stats') return pipe.functions.map(({ condition }) => condition);
  if ('condition' in pipe) return [pipe.condition];
  return pipe.kind === 'filter' ? [pipe.filter] : [];
}

function fieldsIn(filter: Query): string[] {
  return partsOf(filter).flatMap((part) => ('field' in part ? (part.field ?? []) : []));
}

export function inputsOf(pipe: Pipe): readonly string[] {
  const filtered = filtersOf(pipe).flatMap(fieldsIn);
  switch (pipe.kind) {
    case 'filter':
    case 'delete':
    case 'context':
      return filtered;
    case 'fields':
      // stream_context adds these two after all pipes.
      return pipe.fields.filter((name) => name !== '_match' && name !== '_group');
    case 'extract':
    case 'regexp':
    case 'unpack':
    case 'replace':
      return [...filtered, pipe.from];
    case 'format':
      return [...filtered, ...pipe.parts.flatMap(({ field }) => field || [])];
    case 'rename':
    case 'copy':
      return pipe.pairs.flatMap(({ from }, i) => (addedFields(pipe).slice(0, i).includes(from) ? [] : from));
    case 'math':
      return pipe.results.flatMap(({ steps }, i) =>
        steps.flatMap((step) =>
          'field' in step && !addedFields(pipe).slice(0, i).includes(step.field) ? step.field : [],
        ),
      );
    case 'sort':
      return [...(pipe.dividers ?? []), ...pipe.keys.map(({ field }) => field)];
    case 'stats':
      return [
        ...filtered,
        ...pipe.keys.map(({ field }) => field),
        ...pipe.functions.flatMap(({ fields }) => fields),
      ];
  }
}
