/** Finds what a query has probably not understood: its own terms, or the fields and times of its records. */

import { itemAt, packItems, type TimeWindow, toMendlogError } from '@mendlog/core';
import {
  type FilterHint,
  fieldUse,
  type Hit,
  parsePipeline,
  partitionFilter,
  pipelineHints,
  planQuery,
  type TimeTally,
  timeZoneNamed,
} from '@mendlog/query';
import type { QueryResult } from '../procedures.js';
import type { QueryScope } from '../query-scope.js';
import type { Answer } from './answer.js';
import { Evidence } from './evidence.js';
import { fieldWarnings } from './field-warnings.js';
import { missedWarnings, talliesOf, untimedWarnings, zoneWarnings } from './time-warnings.js';

export interface Answered extends Pick<QueryResult, 'rows' | 'partitions' | 'next'> {
  /** What the rows were made of: the hits of a page, or the tallies of an aggregate. */
  readonly records: { readonly hits: readonly Hit[] } | { readonly tallies: readonly TimeTally[] };
}

/** Each may cost a search. */
const HINTS_MAX = 8;

export async function diagnose(
  scope: QueryScope,
  { q: text, cursor }: { readonly q: string; readonly cursor?: string | undefined },
  { rows, partitions, next, records }: Answered,
): Promise<string[]> {
  if (partitions.length === 0) return ['no partition matches'];
  const evidence = new Evidence(scope, partitions);
  const tallies = 'hits' in records ? talliesOf(evidence, records.hits) : records.tallies;
  const answer = {
    text,
    pipeline: parsePipeline(text),
    rows,
    tallies,
    isPartial: (cursor ?? next) !== undefined,
  };
  if (cursor === undefined) return await allWarnings(evidence, answer);
  if (tallies.every(({ missing }) => missing > 0)) await evidence.takeSamples();
  return await untimedWarnings(evidence, answer);
}

async function allWarnings(evidence: Evidence, answer: Answer): Promise<string[]> {
  await evidence.takeSamples();
  const partitions = selectedPartitions(evidence, answer);
  const hints = new Map(
    pipelineHints(answer.text, answer.pipeline).map((hint) => [hint.where ?? hint.message, hint]),
  );
  // The answer is complete, and stands even if the replicas fail now.
  const checks = await Promise.allSettled([
    ...[...hints.values()].slice(0, HINTS_MAX).map((hint) => hintWarnings(evidence, hint, partitions)),
    fieldWarnings(evidence, answer, partitions),
    untimedWarnings(evidence, answer),
    missedWarnings(evidence, answer, partitions),
    zoneWarnings(evidence),
  ]);
  const failed = checks.find((check) => check.status === 'rejected');
  return [
    ...fieldUse(answer.pipeline).warnings,
    ...checks.flatMap((check) => (check.status === 'fulfilled' ? check.value : [])),
    ...(failed === undefined
      ? []
      : [
          `the result is complete, but warnings about it may be missing: ${toMendlogError(failed.reason).message}`,
        ]),
  ];
}

/** The partitions that the filter does not exclude by name. */
function selectedPartitions(
  { scope, partitions, samples }: Evidence,
  { pipeline }: Answer,
): readonly string[] {
  const operands = partitionFilter(pipeline.filter);
  const sample = [...samples.values()].find(({ frames }) => frames.ends.length > 0);
  if (operands.length === 0 || sample === undefined) return partitions;
  const plan = scope.matcher.compilePlan({ ...planQuery('*'), filter: { kind: 'and', operands } });
  // Any record serves to test a name.
  const frames = packItems('', [itemAt(sample.frames, 0)]);
  return partitions.filter(
    (name) => plan.on(scope.shownName(name), timeZoneNamed()).match(frames).positions.length > 0,
  );
}

async function hintWarnings(
  evidence: Evidence,
  { message, where, unless, provided }: FilterHint,
  partitions: readonly string[],
): Promise<string[]> {
  if (where !== undefined) {
    const found = await evidence.find(where, partitions, { isRecent: true });
    if (found.length === 0) return [];
    return [found.length === partitions.length ? message : `in ${evidence.list(found)}: ${message}`];
  }
  if (unless === undefined) return [message];
  const occurs = async (filter: string, sampledWindow?: TimeWindow): Promise<boolean> =>
    (await evidence.sampled(filter, partitions, sampledWindow)).length > 0 ||
    (await evidence.find(filter, partitions, { window: evidence.scope.window })).length > 0;
  if (await occurs(unless)) return [];
  return provided === undefined || (await occurs(provided, evidence.scope.window)) ? [message] : [];
}
