/** Finds the fields that a query expects, so that it can warn about partitions whose records lack them. */

import { partsOf, type Query, requiredParts } from '../filters/query.ts';
import { BUILT_IN_FIELDS, type Pipe, type Pipeline } from './pipe.ts';
import { fieldUse, filtersOf, inputsOf, requiredFields } from './pipeline-fields.ts';

export interface FieldNeed {
  readonly field: string;
  /**
   * Which partitions should have the field: `all` if it selects or sorts records, those with `matching` records if it
   * is aggregated, and `any` one of them if it may be absent.
   */
  readonly partitions: 'all' | 'matching' | 'any';
  /** Whether every matching record must have the field. */
  readonly isRequired: boolean;
  /** Fields that a partition may have instead, as `code` in `status:500 OR code:500`. */
  readonly alternatives: readonly string[];
}

export function fieldNeeds(pipeline: Pipeline): FieldNeed[] {
  const { filter, pipes } = pipeline;
  const filters = [filter, ...pipes.flatMap(filtersOf)];
  const compared = filters.flatMap(comparedIn);
  const inputsOfAll = (kind: Pipe['kind']) => pipes.filter((pipe) => pipe.kind === kind).flatMap(inputsOf);
  const sorted = pipes.flatMap((pipe) => (pipe.kind === 'sort' ? pipe.keys.map(({ field }) => field) : []));
  const choices = filters.flatMap(choicesIn);
  const [terms, required] = [filters.flatMap(partsOf), requiredFields(filter)];
  const partitionsFor = (field: string): FieldNeed['partitions'] => {
    // `code:* code:>5` expects records without the field.
    if (terms.some((term) => term.kind === 'exists' && term.field === field)) return 'any';
    if ([...comparedIn(filter), ...inputsOfAll('filter'), ...sorted].includes(field)) return 'all';
    return [...compared, ...inputsOfAll('stats')].includes(field) ? 'matching' : 'any';
  };
  return fieldUse(pipeline)
    .read.filter((field) => (field === '_level' ? compared.includes(field) : isOwn(field)))
    .map((field) => ({
      field,
      partitions: partitionsFor(field),
      isRequired: required.includes(field),
      // `_level` is no alternative to a field: a request log may write its failures at level info.
      alternatives: choices.flatMap((some) => (some.includes(field) ? some.filter(isOwn) : [])),
    }));
}

/** The parts of a filter that test nothing but `_partition`. */
export function partitionFilter(filter: Query): Query[] {
  const isOwnTest = (part: Query) =>
    part.kind === 'not' || ('field' in part && part.field === '_partition' && part.kind !== 'subquery');
  return requiredParts(filter).filter((required) => partsOf(required).every(isOwnTest));
}

function isOwn(field: string): boolean {
  return !BUILT_IN_FIELDS.includes(field) && !field.endsWith('*');
}

function comparedIn(filter: Query): string[] {
  return partsOf(filter).flatMap((part) =>
    'field' in part && part.kind !== 'exists' ? (part.field ?? []) : [],
  );
}

function choicesIn(filter: Query): string[][] {
  if (filter.kind === 'not') return choicesIn(filter.operand);
  if (filter.kind === 'and') return filter.operands.flatMap(choicesIn);
  return filter.kind === 'or' ? [comparedIn(filter)] : [];
}
