/** Finds the likely mistakes behind a query's result: unknown fields, numbers without a unit, and wrong time zones. */

import { itemAt, type PackedGroup, packItems, readFrame } from '@mendlog/core';
import {
  BUILT_IN_FIELDS,
  coversField,
  emptyResultHint,
  fieldUse,
  type Pipeline,
  parsePipeline,
  planQuery,
  provenFields,
  quotedName,
  TopHits,
  termsIn,
  timeZoneNamed,
  unknownField,
  zoneWarning,
} from '@mendlog/query';
import { forEachConcurrently } from '../../../common/for-each-concurrently.js';
import type { QueryResult } from './procedures.js';
import type { QueryScope } from './query-scope.js';

const SAMPLED_PARTITIONS_MAX = 64;
/** Fields that no sampled record has, and that are therefore searched for. */
const SEARCHED_FIELDS_MAX = 3;
/** Records whose field names are compared with an unknown one. */
const NAMING_RECORDS = 1000;
const COLON_HINT = ' To find text with a colon, put it in "double quotes"';
const DURATION = /^[\d.]+(?:[nuµm]?s|m|h)$/;

export async function diagnose(scope: QueryScope, text: string, result: QueryResult): Promise<string[]> {
  if (result.partitions.length === 0) return ['no partition matches'];
  const pipeline = parsePipeline(text);
  const use = fieldUse(pipeline);
  const known = [...BUILT_IN_FIELDS, ...provenFields(pipeline, result.rows)];
  let unseen = use.read.filter((field) => !field.endsWith('*') && !known.includes(field));
  const sampled = result.partitions.slice(0, SAMPLED_PARTITIONS_MAX);
  const found = new Map<string, string[]>();
  await scope.sample(sampled, (sample) => {
    unseen = unseen.filter((field) => !hasMatch(scope, sample, `${quotedName(field)}:*`));
    found.set(sample.partition, [...zoneWarnings(scope, sample), ...unitWarnings(scope, sample, pipeline)]);
  });
  const warnings = new Set([...use.warnings, ...sampled.flatMap((partition) => found.get(partition) ?? [])]);
  // The answer is complete, and stands even if the replicas fail now.
  for (const warning of await fieldWarnings(scope, unseen, text).catch(() => [])) warnings.add(warning);
  // Without groups, stats returns a row for no records too.
  const isEmpty = result.rows.every((row) =>
    Object.values(row).every((value) => value === 0 || value === null),
  );
  const hint = isEmpty ? emptyResultHint(text, pipeline.filter) : undefined;
  return hint === undefined ? [...warnings] : [...warnings, hint];
}

function timesOf(
  { matcher, readingOf }: QueryScope,
  sample: PackedGroup,
  { filter = '*', zone = 'UTC' }: { filter?: string; zone?: string },
) {
  return matcher
    .compilePlan(planQuery(filter))
    .on('', { ...readingOf(sample.partition), ...timeZoneNamed(zone) })
    .match(sample);
}

function hasMatch(scope: QueryScope, sample: PackedGroup, filter: string): boolean {
  return timesOf(scope, sample, { filter }).positions.length > 0;
}

function zoneWarnings(scope: QueryScope, sample: PackedGroup): string[] {
  const zone = scope.readingOf(sample.partition).name;
  const { positions, timesMs } = timesOf(scope, sample, { zone });
  // A time that states its zone is the same in any other.
  const elsewhere = timesOf(scope, sample, { zone: '+00:01' }).timesMs;
  const leadsMs = [...timesMs].flatMap((timeMs, i) =>
    timeMs === elsewhere[i] ? [] : timeMs - readFrame(itemAt(sample, positions[i] as number)).timeMs,
  );
  const warning = zoneWarning(scope.shownName(sample.partition), zone, leadsMs);
  return warning === undefined ? [] : [warning];
}

function unitWarnings(scope: QueryScope, sample: PackedGroup, pipeline: Pipeline): string[] {
  return termsIn(pipeline).flatMap((term) => {
    if (term.kind !== 'compare' || term.operator === '=') return [];
    const { field, value } = term;
    const has = (terms: string): boolean => hasMatch(scope, sample, `${quotedName(field)}:(${terms})`);
    if (DURATION.test(value) && has('>0 NOT >=0s'))
      return `${field} has numbers of an unknown unit, which ${value} does not match; compare them with a plain number`;
    if (/^[\d.]+$/.test(value) && has('(>=0s OR >=0KB) NOT >=0'))
      return `${field} has values with a unit, which ${value} does not match; add a unit, as in 500ms or 10MB`;
    return [];
  });
}

async function fieldWarnings(scope: QueryScope, unseen: readonly string[], text: string): Promise<string[]> {
  const newest = async (filter: string, limit: number): Promise<Uint8Array[]> => {
    const page = new TopHits({ kind: 'hits', window: scope.window, limit });
    await scope.search(filter, page, {});
    return page.hits.map(({ frame }) => frame);
  };
  const searched = unseen.slice(0, SEARCHED_FIELDS_MAX);
  const present = new Set<string>();
  await forEachConcurrently(searched, searched.length, async (field) => {
    if ((await newest(`${quotedName(field)}:*`, 1)).length > 0) present.add(field);
  });
  const unknown = searched.filter((field) => !present.has(field));
  if (unknown.length === 0) return [];
  const naming = scope.matcher.compilePlan(planQuery('* | field_names | limit 1000'));
  const { partial } = naming.on('-', timeZoneNamed()).match(packItems('', await newest('*', NAMING_RECORDS)));
  if (partial === undefined) return [];
  const names = naming.finish([partial]).rows.map(({ name }) => String(name));
  return unknown
    .filter((field) => !names.some((name) => coversField(field, name)))
    .map(
      (field) =>
        `${unknownField(field, names, 'no record in this time range has a')}${text.includes(`${field}:`) ? COLON_HINT : ''}`,
    );
}
