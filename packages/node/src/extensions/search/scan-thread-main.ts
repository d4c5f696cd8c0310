/** The entry point of the thread that scans column blocks and merges aggregates. */
import { parentPort } from 'node:worker_threads';
import { LIMITS, lruCache } from '@mendlog/core';
import { planQuery, prepareSearch, scanColumns } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { ThreadCalls } from '@mendlog/transport/threads';
import type { MergeJob, ScanJob, ScanResult } from './scan-helper.ts';

const matcher = loadMatcher();
const prepared = lruCache<string, ReturnType<typeof prepareSearch>>(LIMITS.searchesMax);

function start(): void {
  matcher.compilePlan(planQuery('*'));
}

function scan({ definition, blocks }: ScanJob): ScanResult {
  const { partition, query, detection, goal } = definition;
  const key = JSON.stringify([partition, query, detection]);
  const searchFor = prepared.get(key) ?? prepareSearch(matcher, definition);
  prepared.set(key, searchFor);
  const search = searchFor(goal);
  for (const steps = scanColumns(search, blocks); ;) {
    const step = steps.next();
    if (step.done === true) return { wanted: step.value, collected: search.collector.collected };
  }
}

function merge({ plan, partials, finishes }: MergeJob): Uint8Array {
  return matcher.compilePlan(plan).merge([partials], finishes);
}

if (parentPort !== null) new ThreadCalls(parentPort, { start, scan, merge, forget: matcher.forgetStreams });
