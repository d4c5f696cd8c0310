/** Encodes the pipes of a query. crates/search/src/pipe/decode.rs describes the format. */

import {
  BUILT_IN_FIELDS,
  type Extraction,
  FORMAT_STYLES,
  FUNCTION_KINDS,
  type GroupKey,
  type MathStep,
  type Pipe,
  type StatsFunction,
} from '../pipes/pipe.ts';
import { fieldUse, hasField } from '../pipes/pipeline-fields.ts';
import type { Plan } from '../pipes/plan.ts';
import type { TimeZone } from '../search/time-zone.ts';
import { encodeParts, type Part, partsOf } from './query-program.ts';

const KEEPS = { nothing: 0, unlessFound: 1, original: 2 } as const;
const KEYS = { value: 0, pattern: 1, fieldName: 2, number: 3, time: 4 } as const;

/** The built-in fields that the matcher has to provide. */
export function builtInFieldsOf(plan: Plan, wantsRows: boolean): string[] {
  const { read, columns } = fieldUse(plan);
  const needsAll = columns === undefined && (wantsRows || plan.paging === undefined);
  return BUILT_IN_FIELDS.filter((name) => needsAll || hasField(read, name));
}

export function encodePlan(plan: Plan, { wantsRows }: { readonly wantsRows: boolean }): Uint8Array {
  const used = builtInFieldsOf(plan, wantsRows);
  const builtIn = used.reduce((bits, name) => bits | (1 << BUILT_IN_FIELDS.indexOf(name)), 0);
  const pipes = list(plan.pipes, (pipe) => pipeParts(pipe, plan.bucketZone));
  return encodeParts([...partsOf(plan.filter), Number(wantsRows), builtIn, ...pipes]);
}

function list<Item>(items: readonly Item[], encode: (item: Item) => Part | Part[] = String): Part[] {
  return [items.length, ...items.flatMap((item) => encode(item))];
}

function flag(isSet = false): number {
  return Number(isSet);
}

function pipeParts(pipe: Pipe, zone: TimeZone): Part[] {
  switch (pipe.kind) {
    case 'filter':
      return [0, ...partsOf(pipe.filter)];
    case 'fields':
      return [1, ...list(pipe.fields)];
    case 'extract': {
      const placeholders = list(pipe.placeholders, ({ name, unquotes, suffix }) => [
        name,
        Number(unquotes),
        suffix,
      ]);
      return [2, ...extractionParts(pipe), pipe.prefix, ...placeholders];
    }
    case 'regexp':
      return [5, ...extractionParts(pipe), ...list(pipe.names), pipe.source, pipe.offset];
    case 'unpack':
      return [
        6,
        ...extractionParts(pipe),
        Number(pipe.format === 'json'),
        ...list(pipe.fields),
        pipe.prefix,
        flag(pipe.setsLevel),
      ];
    case 'format': {
      const parts = list(pipe.parts, ({ text, field, style }) => [text, field, FORMAT_STYLES.indexOf(style)]);
      return [10, ...extractionParts(pipe), 0, ...parts];
    }
    case 'replace': {
      const sought = pipe.isRegexp ? [2, pipe.source, pipe.offset] : [1, pipe.source];
      const replacement = list(pipe.replacement, ({ text, group }) => [text, group]);
      return [10, ...extractionParts(pipe), ...sought, ...replacement, pipe.limit];
    }
    case 'delete':
      return [7, ...list(pipe.fields)];
    case 'rename':
    case 'copy':
      return [8, ...list(pipe.pairs, ({ from, to }) => [from, to]), flag(pipe.kind === 'copy')];
    case 'math':
      return [
        9,
        ...list(pipe.results, ({ name, steps }) => [
          name,
          ...list(steps, stepParts),
          flag(pipe.inNanoseconds),
        ]),
      ];
    case 'context':
      throw new TypeError('a plan has stream_context in its paging, not in its pipes');
    case 'sort': {
      const { dividers = [], offset, limit } = pipe;
      const keys = [...dividers.map((field) => ({ field, isDescending: false })), ...pipe.keys];
      return [3, ...list(keys, (key) => [key.field, flag(key.isDescending)]), dividers.length, offset, limit];
    }
    case 'stats':
      return [
        4,
        pipe.ranked ?? 0,
        ...list(pipe.keys, (key) => keyParts(key, zone)),
        ...list(pipe.functions, functionParts),
      ];
  }
}

function extractionParts({ condition, from, keeps }: Extraction): Part[] {
  return [...partsOf(condition), from, KEEPS[keeps]];
}

function stepParts(step: MathStep): Part[] {
  if ('number' in step) return [0, String(step.number)];
  return 'field' in step ? [1, step.field] : [2, step.operation];
}

function keyParts(key: GroupKey, zone: TimeZone): Part[] {
  const parts: Part[] = [key.name, key.field, KEYS[key.kind]];
  if ('step' in key) parts.push(String(key.step), String(key.offset ?? 0));
  if (key.kind === 'number') parts.push(flag(key.inNanoseconds));
  // An explicit bucket offset overrides the time zone.
  if (key.kind === 'time') parts.push(...list(key.offset === undefined ? zone.changes : []));
  return parts;
}

function functionParts({
  kind,
  name,
  fields,
  condition,
  share,
  inNanoseconds,
  labels = [],
  limit,
}: StatsFunction): Part[] {
  return [
    name,
    ...list(fields),
    ...partsOf(condition),
    flag(inNanoseconds),
    ...list(labels),
    FUNCTION_KINDS.indexOf(kind),
    ...(limit === undefined ? [] : [limit]),
    ...(share === undefined ? [] : [String(share)]),
  ];
}
