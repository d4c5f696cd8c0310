/** Aggregates the outcomes of a request's parts for metrics. */

import type { PackedGroup } from '@mendlog/core';
import {
  headInRefusal,
  type KeyOutcome,
  type KeyQuery,
  type Level,
  levelText,
  type WriteLevel,
  type WriteOutcome,
} from '@mendlog/core/quorum';
import type { CountedReads, CountedWrites } from '../ports/metrics.ts';

export function countWrites(
  groups: readonly PackedGroup[],
  outcomes: readonly WriteOutcome[],
  levelOf: (partition: string) => WriteLevel,
): CountedWrites[] {
  const counts = new Counts<CountedWrites>((result, level) => ({
    result,
    level,
    groups: 0,
    records: 0,
    bytes: 0,
  }));
  for (const [i, { partition, ends, bytes }] of groups.entries()) {
    const outcome = outcomes[i];
    // A refusal for a head limit is not counted, because the client sends the group again with a new limit.
    if (outcome?.ok === false && headInRefusal(outcome.error) !== undefined) continue;
    const level = outcome?.ok === true ? outcome.level : levelOf(partition);
    const result =
      outcome?.ok === true ? 'acknowledged' : outcome?.error.code === 'WRITE_TIMEOUT' ? 'unknown' : 'refused';
    const count = counts.of(result, level);
    count.groups++;
    count.records += ends.length;
    count.bytes += bytes.length;
  }
  return counts.all();
}

/**
 * Counts key reads by result and level. Keys that exceed the response size limit are not counted, because they are
 * requested again.
 */
export function countReads(
  queries: readonly KeyQuery[],
  outcomes: readonly KeyOutcome[],
  levelOf: (partition: string) => Level,
): CountedReads[] {
  const counts = new Counts<CountedReads>((result, level) => ({ result, level, reads: 0 }));
  for (const [i, { partition }] of queries.entries()) {
    const outcome = outcomes[i];
    if (outcome?.ok === false && outcome.error.code === 'TOO_LARGE') continue;
    counts.of(outcome?.ok === true ? 'answered' : 'failed', levelOf(partition)).reads++;
  }
  return counts.all();
}

/** One count per result and level. Caches the last one, which usually matches, to avoid building a key. */
class Counts<Count extends { readonly result: string }> {
  readonly #begin: (result: Count['result'], level: string) => Count;
  readonly #counts = new Map<string, Count>();
  #last: { readonly level: WriteLevel; readonly count: Count } | undefined;

  constructor(begin: (result: Count['result'], level: string) => Count) {
    this.#begin = begin;
  }

  of(result: Count['result'], level: WriteLevel): Count {
    if (this.#last?.level === level && this.#last.count.result === result) return this.#last.count;
    const text = levelText(level);
    const count = this.#counts.get(`${result} ${text}`) ?? this.#begin(result, text);
    this.#counts.set(`${result} ${text}`, count);
    this.#last = { level, count };
    return count;
  }

  all(): Count[] {
    return [...this.#counts.values()];
  }
}
