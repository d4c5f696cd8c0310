/** Which fields a query reads, and which it returns. */

import { nearestName } from '@mendlog/core';
import { partsOf, type Query } from '../filters/query.js';
import { BUILT_IN_FIELDS, type Pipe, type Pipeline, type QueryRow } from './pipe.js';

export interface FieldUse {
  /** The names and `prefix*` patterns that are read from records. */
  readonly read: readonly string[];
  /** The names and patterns of the result. Undefined for whole rows. */
  readonly columns: readonly string[] | undefined;
  /** One for each field that is used after a pipe has removed it. */
  readonly warnings: readonly string[];
}

/** The usual names in other systems. */
const BUILT_IN_ALIASES: ReadonlyMap<string, string> = new Map([
  ['_msg', '_message'],
  ['msg', '_message'],
  ['severity', '_level'],
  ['timestamp', '_time'],
]);

export function fieldUse({ filter, pipes }: Pipeline): FieldUse {
  const read = new Set(fieldsIn(filter));
  const warnings: string[] = [];
  const extracted: string[] = [];
  let columns: readonly string[] | undefined;
  for (const pipe of pipes) {
    // After a sort, words are sought in this field instead of the stored record.
    const seeksWords = filtersOf(pipe)
      .flatMap(partsOf)
      .some((part) => part.kind !== 'not' && !('field' in part));
    if (seeksWords && columns === undefined) read.add('_raw');
    for (const field of inputsOf(pipe)) {
      if (columns === undefined && !extracted.includes(field)) read.add(field);
      if (columns !== undefined && !hasField(columns, field))
        warnings.push(unknownField(field, columns, 'the previous pipes return no'));
    }
    if (pipe.kind === 'stats') columns = [...pipe.keys, ...pipe.functions].map(({ name }) => name);
    if (pipe.kind === 'fields') columns = pipe.fields;
    if (pipe.kind !== 'extract') continue;
    const names = pipe.placeholders.map(({ name }) => name).filter((name) => name !== '');
    extracted.push(...names.filter((name) => !BUILT_IN_FIELDS.includes(name)));
    columns &&= [...new Set([...columns, ...names])];
  }
  return { read: [...read], columns, warnings };
}

/** Whether any of the names is the field, contains it or is a part of it. Either side may be `prefix*`. */
export function hasField(names: readonly string[], field: string): boolean {
  return names.some((name) => coversField(name, field) || coversField(field, name));
}

export function coversField(pattern: string, name: string): boolean {
  return name === pattern || name.startsWith(pattern.endsWith('*') ? pattern.slice(0, -1) : `${pattern}.`);
}

export function unknownField(field: string, known: readonly string[], subject: string): string {
  const nearest =
    known.find((name) => name === BUILT_IN_ALIASES.get(field)) ??
    known.find((name) => name.toLowerCase().endsWith(`.${field.toLowerCase()}`)) ??
    (known.length > 0 ? nearestName(field, known) : undefined);
  return `${subject} field ${field}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
}

/** Fields that some record must have for the query to return these rows. */
export function provenFields({ filter, pipes }: Pipeline, rows: readonly QueryRow[]): string[] {
  const [stats, ...later] = pipes.filter((pipe) => pipe.kind === 'stats');
  // Without groups, stats returns a row of zeros and nulls for no records.
  const hasMatch = rows.some((row) => Object.values(row).some(Boolean));
  if (!hasMatch || later.length > 0 || pipes.some(({ kind }) => kind === 'extract')) return [];
  const keys = stats?.keys.filter(({ name }) => rows.some((row) => row[name])) ?? [];
  return [...requiredFields(filter), ...keys.map(({ field }) => field)];
}

function requiredFields(filter: Query): string[] {
  if (filter.kind === 'and') return filter.operands.flatMap(requiredFields);
  return 'field' in filter ? fieldsIn(filter) : [];
}

/** The terms of all its filters and conditions. */
export function termsIn({ filter, pipes }: Pipeline): Query[] {
  return [filter, ...pipes.flatMap(filtersOf)].flatMap(partsOf).filter(({ kind }) => kind !== 'not');
}

function filtersOf(pipe: Pipe): Query[] {
  if (pipe.kind === 'stats') return pipe.functions.map(({ condition }) => condition);
  if (pipe.kind === 'extract') return [pipe.condition];
  return pipe.kind === 'filter' ? [pipe.filter] : [];
}

function fieldsIn(filter: Query): string[] {
  return partsOf(filter).flatMap((part) => ('field' in part ? (part.field ?? []) : []));
}

function inputsOf(pipe: Pipe): readonly string[] {
  const filtered = filtersOf(pipe).flatMap(fieldsIn);
  switch (pipe.kind) {
    case 'filter':
      return filtered;
    case 'fields':
      return pipe.fields;
    case 'extract':
      return [...filtered, pipe.from];
    case 'sort':
      return pipe.keys.map(({ field }) => field);
    case 'stats':
      return [
        ...filtered,
        ...pipe.keys.map(({ field }) => field),
        ...pipe.functions.flatMap(({ fields }) => fields),
      ];
  }
}
