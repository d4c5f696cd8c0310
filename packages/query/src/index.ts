/** The query language, its plans, and the steps of a distributed search. It does no I/O, and runs in browsers. */

export { amountOf, DURATION } from './filters/amounts.ts';
export { describeFilter } from './filters/describe-filter.ts';
export { highlightPattern, highlightTerms } from './filters/highlight.ts';
export { noMatchHint } from './filters/no-match-hint.ts';
export { QUERY_LIMITS, type Query, type TextTerm } from './filters/query.ts';
export { fieldEquals, quote, quotedName, unquote } from './filters/query-reader.ts';
export { escapeRegex } from './filters/regex-source.ts';
export { compileFormat, reportingFormat } from './log-format/compile-format.ts';
export { LEVELS } from './log-format/level-scale.ts';
export { namedPartitions } from './logsql/partitions.ts';
export { logsqlName, type RowNames, rowNamesOf } from './logsql/row-names.ts';
export type {
  ColumnMatches,
  CompiledPlan,
  CompiledQuery,
  Matcher,
  MatchOptions,
  TimeTally,
} from './matcher/compiled-query.ts';
export type { Matches } from './matcher/matches.ts';
export { type FieldNeed, fieldNeeds, partitionFilter } from './pipes/field-needs.ts';
export type { FilterHint } from './pipes/filter-hints.ts';
export { withTimesIn } from './pipes/local-times.ts';
export { logsql, type QueryValue } from './pipes/logsql.ts';
export { type LogsqlOptions, logsqlOptions } from './pipes/logsql-options.ts';
export { type PipeName, parseFilter, parsePipeline, splitPipeline } from './pipes/parse-pipeline.ts';
export { FUNCTIONS as STATS_FUNCTIONS } from './pipes/parse-stats.ts';
export {
  BUILT_IN_FIELDS,
  type ContextPipe,
  isAggregate,
  keepsRecords,
  NO_LIMIT,
  type Pipe,
  type Pipeline,
  type QueryRow,
  type StatsFunction,
} from './pipes/pipe.ts';
export {
  addedFields,
  coversField,
  fieldUse,
  hasField,
  nearestField,
  provenFields,
  subqueriesIn,
  termsIn,
  unknownField,
} from './pipes/pipeline-fields.ts';
export { pipelineHints } from './pipes/pipeline-hints.ts';
export { type Plan, type PlanOptions, periodAllowed, planOnCoordinator, planQuery } from './pipes/plan.ts';
export type { Confirmations, QueryPageOptions, QueryResult } from './pipes/query-call.ts';
export { hasAges } from './pipes/query-time.ts';
export { subqueryValues } from './pipes/subqueries.ts';
export { Aggregation } from './search/aggregation.ts';
export { cachedReadings } from './search/cached-readings.ts';
export {
  ALL_TIME,
  type Collected,
  type Collector,
  type Extent,
  type Hit,
  joinTimes,
  NO_TIME,
  wantsOldestFirst,
} from './search/collector.ts';
export {
  type Detection,
  prepareSearch,
  type SearchDefinition,
} from './search/compile-search.ts';
export { SPREADSHEET_CSV } from './search/csv-options.ts';
export { EventTimeCache } from './search/event-time-cache.ts';
export { filterCompressed, withTimesOf } from './search/filter-compressed.ts';
export {
  type FilterRequest,
  type FilterResponse,
  filterSegments,
  SEARCH_RULES,
} from './search/filter-segments.ts';
export { compareHits, formatSearchCursor, parseSearchCursor } from './search/hit-order.ts';
export {
  compareOutlines,
  isSameDigest,
  type Outline,
  type OutlineRequest,
  type OutlineRow,
  outlineOf,
} from './search/outline.ts';
export { PartitionFinder } from './search/partition-finder.ts';
export { type Reading, type ReadingOptions, readingOf } from './search/reading.ts';
export {
  type ColumnScanner,
  type PackedBlocks,
  type PartitionSearch,
  packColumnParts,
  type SearchSteps,
  scanColumns,
  scanFrames,
  splitBlocks,
} from './search/scan-blocks.ts';
export { onAnyNode, SEARCH_TIMEOUT_MS } from './search/search-failover.ts';
export { instantOf, offsetAt, timeZoneNamed } from './search/time-zone.ts';
export { inResultOrder, TopHits } from './search/top-hits.ts';
export { compareZones, type ZoneComparison } from './search/zone-change.ts';
export { zoneWarning } from './search/zone-warning.ts';
