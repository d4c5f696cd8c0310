/**
 * Produces the warnings of a query result: terms that probably do not mean what the user intended, fields that the
 * records lack, and record times that are missing or misread.
 */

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
import { patternsIn, type QueryResult, type Searched } from '../procedures.ts';
import type { QueryScope } from '../query-scope.ts';
import type { Answer, Inquiry } from './answer.ts';
import { Evidence, without } from './evidence.ts';
import { fieldWarnings } from './field-warnings.ts';
import { missedWarnings, talliesOf, untimedWarnings, zoneWarnings } from './time-warnings.ts';

type Asked = Pick<Searched, 'q' | 'partition'> & { readonly cursor?: string | undefined };

export interface Answered extends Pick<QueryResult, 'rows' | 'partitions' | 'next'> {
  /** The records behind the rows: the matches of a page, or for an aggregate their counts by partition. */
  readonly records: { readonly hits: readonly Hit[] } | { readonly tallies: readonly TimeTally[] };
}

export interface Diagnosis {
  readonly warnings: string[];
  /** Those of the warnings that show that the result is not what was meant. */
  readonly mistakes: string[];
}

type Check = (inquiry: Inquiry) => Promise<string[]>;

const TIME_CHECKS: readonly Check[] = [untimedWarnings, missedWarnings, zoneWarnings];
/** The maximum number of hints about a query's filter that are checked, since each check may need a search. */
const HINTS_MAX = 8;

export async function diagnose(scope: QueryScope, asked: Asked, answered: Answered): Promise<Diagnosis> {
  const [{ partition, cursor }, { partitions }] = [asked, answered];
  if (partitions.length === 0)
    return { warnings: ['no partition matches'], mistakes: ['no partition matches'] };
  const answer = await answerOf(scope, asked, answered);
  if (cursor === undefined) {
    const { warnings, mistakes } = await allWarnings(answer, TIME_CHECKS);
    const names = patternsIn(partition).filter((name) => !name.endsWith('*'));
    const missing = without(names, partitions).map(
      (name) => `there is no partition ${scope.shownName(name)}`,
    );
    return { warnings: [...missing, ...warnings], mistakes: [...missing, ...mistakes] };
  }
  if (answer.tallies.every(({ missing }) => missing > 0)) await answer.evidence.takeSamples();
  return { warnings: await untimedWarnings(answer), mistakes: [] };
}

/** Returns only the warnings about the terms and fields of a filter, for its first page. */
export async function diagnoseFilter(scope: QueryScope, asked: Asked, answered: Answered): Promise<string[]> {
  return (await allWarnings(await answerOf(scope, asked, answered), [])).warnings;
}

async function answerOf(scope: QueryScope, { q: text, cursor }: Asked, answered: Answered): Promise<Answer> {
  const { rows, partitions, next, records } = answered;
  const evidence = new Evidence(scope, partitions);
  const tallies = 'hits' in records ? await talliesOf(evidence, records.hits) : records.tallies;
  const isPartial = (cursor ?? next) !== undefined;
  return { evidence, text, pipeline: parsePipeline(text), rows, tallies, isPartial };
}

async function allWarnings(answer: Answer, further: readonly Check[]): Promise<Diagnosis> {
  await answer.evidence.takeSamples();
  const hints = new Map(
    pipelineHints(answer.text, answer.pipeline).map((hint) => [
      hint.provided === undefined ? (hint.where ?? hint.message) : hint.message,
      hint,
    ]),
  );
  const pipeWarnings = fieldUse(answer.pipeline).warnings;
  const mistakes = new Set(pipeWarnings);
  const inquiry = { ...answer, partitions: await selectedPartitions(answer), mistakes };
  const checkHint = async (hint: FilterHint): Promise<string[]> => {
    const found = await hintWarnings(inquiry, hint);
    for (const warning of found) if (!(await isExcused(inquiry, hint))) mistakes.add(warning);
    return found;
  };
  // The query's result is already complete, so a check that fails on the replicas must not fail the query.
  const checks = await Promise.allSettled([
    ...[...hints.values()].slice(0, HINTS_MAX).map(checkHint),
    ...[fieldWarnings, ...further].map((check) => check(inquiry)),
  ]);
  const failed = checks.find((check) => check.status === 'rejected');
  const warnings = [
    ...pipeWarnings,
    ...checks.flatMap((check) => (check.status === 'fulfilled' ? check.value : [])),
  ];
  if (failed !== undefined) {
    const { message } = toMendlogError(failed.reason);
    warnings.push(`the result is complete, but warnings about it may be missing: ${message}`);
  }
  return { warnings, mistakes: warnings.filter((warning) => mistakes.has(warning)) };
}

async function isExcused({ evidence, partitions }: Inquiry, { excuse, proof }: FilterHint): Promise<boolean> {
  const occurs = async (filter: string): Promise<boolean> =>
    (await evidence.find(filter, partitions, { isRecent: true })).length > 0;
  if (excuse === undefined || (proof !== undefined && (await occurs(proof)))) return false;
  return excuse === '*' || (await occurs(excuse));
}

async function selectedPartitions({ evidence, pipeline }: Answer): Promise<readonly string[]> {
  const { scope, partitions, samples } = evidence;
  const operands = partitionFilter(pipeline.filter);
  const sample = [...samples.values()].find(({ frames }) => frames.ends.length > 0);
  if (operands.length === 0 || sample === undefined) return partitions;
  const plan = scope.matcher.compilePlan({ ...planQuery('*'), filter: { kind: 'and', operands } });
  // The filter tests only the partition name, so any record will do as its input.
  const frames = packItems('', [itemAt(sample.frames, 0)]);
  const selected: string[] = [];
  for (const name of partitions) {
    await scope.pace();
    if (plan.on(scope.shownName(name), timeZoneNamed()).match(frames).positions.length > 0)
      selected.push(name);
  }
  return selected;
}

async function hintWarnings({ evidence, partitions }: Inquiry, hint: FilterHint): Promise<string[]> {
  const { message, where, unless, provided } = hint;
  if (where !== undefined) {
    const recent = (filter: string) => evidence.find(filter, partitions, { isRecent: true });
    const found = await recent(where);
    if (found.length === 0 || (provided !== undefined && (await recent(provided)).length === 0)) return [];
    return [found.length === partitions.length ? message : `in ${evidence.list(found)}: ${message}`];
  }
  if (unless === undefined) return [message];
  const occurs = async (filter: string, sampledWindow?: TimeWindow): Promise<boolean> =>
    (await evidence.sampled(filter, partitions, sampledWindow)).length > 0 ||
    (await evidence.find(filter, partitions, { window: evidence.scope.window })).length > 0;
  if (await occurs(unless)) return [];
  return provided === undefined || (await occurs(provided, evidence.scope.window)) ? [message] : [];
}
