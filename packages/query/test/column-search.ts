// Runs a search on frames, and on their column block.

import type { PackedGroup } from '@mendlog/core';
import {
  Aggregation,
  ALL_TIME,
  type CompiledPlan,
  type CompiledQuery,
  filterCompressed,
  type Matcher,
  type PartitionSearch,
  planQuery,
  prepareSearch,
  type Query,
  readingOf,
  type SearchDefinition,
  type TopHits,
} from '@mendlog/query';

export function columnsOf(matcher: Matcher, frames: PackedGroup) {
  const { columns } = matcher.summarize(frames, { wantsColumns: true });
  if (columns === undefined) throw new Error('the frames did not come back');
  return { ...columns, places: [[0, frames.ends.length]] };
}

type Search = PartitionSearch & { readonly plan: CompiledPlan };

/** Like prepareSearch(), with the plan that finishes an aggregate. */
export function searchesOf(matcher: Matcher, definition: SearchDefinition) {
  const plan = matcher.compilePlan(planQuery(definition.query, definition.detection));
  const start = prepareSearch(matcher, definition);
  return (goal: SearchDefinition['goal']): Search => ({ ...start(goal), plan });
}

export function finished({ plan, collector: { collected } }: Pick<Search, 'plan' | 'collector'>) {
  return plan.finish(collected.kind === 'aggregate' && collected.partial ? [collected.partial] : []);
}

function answerOf(search: Search) {
  if (search.collector instanceof Aggregation) return finished(search);
  return (search.collector as TopHits).hits.map((hit) => ({
    ...hit,
    frame: Buffer.from(hit.frame).toString('latin1'),
  }));
}

export function onRows(search: Search, frames: PackedGroup) {
  const { compiled, collector } = search;
  collector.add(frames, compiled.match(frames, { window: collector.goal.window }));
  return answerOf(search);
}

/** Each list of places is searched like a block of its own. Also reports how many bytes of the body it has read, and how many records it has rebuilt. Searches with the same `head` share cached streams. */
export function onColumns(
  search: Search,
  { bytes, headBytes, places }: ReturnType<typeof columnsOf>,
  head = bytes.subarray(0, headBytes),
) {
  const cost = { read: 0, rebuilt: 0 };
  const readerOf = (places: number[]) => (extents: readonly number[]) => {
    const body = extents.flatMap((offset, i) =>
      i % 2 ? [] : { offset, bytes: bytes.subarray(headBytes).subarray(offset, extents[i + 1]) },
    );
    for (const extent of body) cost.read += extent.bytes.length;
    return { head, places, body };
  };
  const match: typeof search.compiled.match = (frames, options) => {
    cost.rebuilt += frames.ends.length;
    return search.compiled.match(frames, options);
  };
  const extent = { counters: { from: 0, to: Number.MAX_SAFE_INTEGER }, times: ALL_TIME };
  const steps = filterCompressed(
    { ...search, compiled: { ...search.compiled, match } },
    {
      blocks: places.map((own) => ({ ...extent, read: () => undefined, readColumns: readerOf(own) })),
    },
  );
  for (;;) {
    const { done, value } = steps.next();
    if (done) return { answer: value ? answerOf(search) : 'corrupt', ...cost };
  }
}

export function compiledFilter(matcher: Matcher, filter: Query): CompiledQuery {
  return matcher.compilePlan({ ...planQuery('*'), filter }).on('p', readingOf());
}
