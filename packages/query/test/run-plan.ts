// Runs a query as a cluster does: each batch on its own, and then merged.

import { itemAt, packItems } from '@mendlog/core';
import {
  Aggregation,
  ALL_TIME,
  type Matcher,
  parsePipeline,
  planQuery,
  type QueryRow,
  subqueriesIn,
  subqueryValues,
  timeZoneNamed,
} from '@mendlog/query';
import { WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf } from '@mendlog/test-support/matchers';
import { finished } from './column-search.ts';

export function runnerOf(matcher: Matcher) {
  const run = (
    query: string,
    events: readonly unknown[],
    { zone = undefined as string | undefined, timeZone = 'UTC', timeMs = WRITTEN_MS, batch = 2 } = {},
  ): { rows: QueryRow[]; warnings: string[] } => {
    const lists = subqueriesIn(parsePipeline(query)).map((text) =>
      subqueryValues(run(text, events, { zone, timeZone, timeMs, batch }).rows),
    );
    const plan = planQuery(query, { timeZone, lists });
    const compiled = matcher.compilePlan(plan);
    const aggregation = new Aggregation({ kind: 'aggregate', window: ALL_TIME }, compiled);
    const hits: Uint8Array[] = [];
    for (let at = 0; at < events.length; at += batch) {
      const lines = events
        .slice(at, at + batch)
        .map((event) => (typeof event === 'string' ? event : JSON.stringify(event)));
      const frames = packItems(
        'p',
        lines.map((line) => frameOf(line, { timeMs })),
      );
      const matches = compiled.on('p', timeZoneNamed(zone)).match(frames);
      aggregation.add(frames, matches);
      hits.push(...Array.from(matches.positions, (position) => itemAt(frames, position)));
    }
    const { rows, warnings } = plan.paging
      ? { rows: compiled.rows(packItems('p', hits), timeZoneNamed(zone)).rows, warnings: [] }
      : finished({ plan: compiled, collector: aggregation });
    return { rows, warnings };
  };
  return run;
}
