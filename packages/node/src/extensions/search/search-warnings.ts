/**
 * Warns when `search.records` or `search.count`, which see only JSON fields, name a field that only `search.rows` can
 * detect in the records.
 */
import { type PackedGroup, packItems, type Store, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import {
  BUILT_IN_FIELDS,
  type Matcher,
  parseQuery,
  planQuery,
  queryWarnings,
  quotedName,
  searchedFields,
  timeZoneNamed,
  undetectedField,
} from '@mendlog/query';

interface WarningSources {
  readonly store: Store;
  readonly matcher: Matcher;
}

const NEWEST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 32, descending: true };
const SAMPLE_BYTES_MAX = 16 * 1024;
const SAMPLED_PARTITIONS_MAX = 8;
const SAMPLED_FIELDS_MAX = 4;

/** Returns the warnings about a search. It samples only this node's replicas, so that it costs no round trip. */
export function searchWarnings(
  { store, matcher }: WarningSources,
  { q, by }: { readonly q: string; readonly by?: string | undefined },
  partitions: readonly string[],
): { warnings?: string[] } {
  const query = parseQuery(q);
  const fields = searchedFields(query, by).filter((field) => !BUILT_IN_FIELDS.includes(field));
  const warnings = queryWarnings(query, by);
  try {
    const held = fields.length === 0 ? [] : partitions.filter((partition) => store.head(partition) > 0);
    const frames = held
      .slice(0, SAMPLED_PARTITIONS_MAX)
      .flatMap((partition) => store.readRange(partition, NEWEST, SAMPLE_BYTES_MAX).frames);
    const sample = packItems('', frames);
    for (const field of fields.slice(0, SAMPLED_FIELDS_MAX))
      if (isOnlyDetected(matcher, sample, field)) warnings.push(undetectedField(field));
  } catch {
    // The result is complete, and stands even if the sample is unreadable.
  }
  return warnings.length === 0 ? {} : { warnings };
}

function isOnlyDetected(matcher: Matcher, sample: PackedGroup, field: string): boolean {
  const written = matcher.compile({ kind: 'exists', field }).match(sample).positions.length;
  if (written === sample.ends.length) return false;
  const plan = matcher.compilePlan(planQuery(`${quotedName(field)}:*`));
  return plan.on('', timeZoneNamed()).match(sample).positions.length > written;
}
