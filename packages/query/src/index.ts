/** The query language, its plans, and the steps of a distributed search. It does no I/O, and runs in browsers. */

export { amountOf, DURATION } from './filters/amounts.js';
export { describeFilter } from './filters/describe-filter.js';
export { highlightPattern, highlightTerms } from './filters/highlight.js';
export { noMatchHint } from './filters/no-match-hint.js';
export { ALL_RECORDS, QUERY_LIMITS, type Query, type TextTerm } from './filters/query.js';
export { fieldEquals, quote, quotedName, unquote } from './filters/query-reader.js';
export { escapeRegex } from './filters/regex-source.js';
export { compileFormat, reportingFormat } from './log-format/compile-format.js';
export { LEVELS } from './log-format/level-scale.js';
export { logsqlName } from './logsql/field-names.js';
export { normalizeLogsql } from './logsql/normalize.js';
export { type LogsqlScope, type Translation, translateLogsql } from './logsql/translate.js';
export type {
  ColumnMatches,
  CompiledPlan,
  CompiledQuery,
  Matcher,
  MatchOptions,
  TimeTally,
} from './matcher/compiled-query.js';
export type { Matches } from './matcher/matches.js';
export { type FieldNeed, fieldNeeds, partitionFilter } from './pipes/field-needs.js';
export type { FilterHint } from './pipes/filter-hints.js';
export { withTimesIn } from './pipes/local-times.js';
export { logsql, type QueryValue } from './pipes/logsql.js';
export { type PipeName, parseFilter, parsePipeline, splitPipeline } from './pipes/parse-pipeline.js';
export { FUNCTIONS as STATS_FUNCTIONS } from './pipes/parse-stats.js';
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
  type StatsPipe,
} from './pipes/pipe.js';
export {
  addedFields,
  coversField,
  fieldUse,
  hasField,
  nearestField,
  provenFields,
  termsIn,
  unknownField,
} from './pipes/pipeline-fields.js';
export { pipelineHints } from './pipes/pipeline-hints.js';
export { type Plan, type PlanOptions, planOnCoordinator, planQuery } from './pipes/plan.js';
export type { Confirmations, QueryPageOptions, QueryResult } from './pipes/query-call.js';
export { hasAges } from './pipes/query-time.js';
export { Aggregation } from './search/aggregation.js';
export { cachedReadings } from './search/cached-readings.js';
export {
  ALL_TIME,
  type Collected,
  type Collector,
  type Extent,
  type Hit,
  joinTimes,
  NO_TIME,
  wantsOldestFirst,
} from './search/collector.js';
export {
  type Detection,
  prepareSearch,
  type SearchDefinition,
} from './search/compile-search.js';
export { SPREADSHEET_CSV } from './search/csv-options.js';
export { EventTimeCache } from './search/event-time-cache.js';
export { filterCompressed, withTimesOf } from './search/filter-compressed.js';
export {
  type FilterRequest,
  type FilterResponse,
  filterSegments,
  SEARCH_RULES,
} from './search/filter-segments.js';
export { compareHits, formatSearchCursor, parseSearchCursor } from './search/hit-order.js';
export {
  compareOutlines,
  isSameDigest,
  type Outline,
  type OutlineRequest,
  outlineOf,
} from './search/outline.js';
export { PartitionFinder } from './search/partition-finder.js';
export { type Reading, type ReadingOptions, readingOf } from './search/reading.js';
export {
  type ColumnScanner,
  type PackedBlocks,
  type PartitionSearch,
  packColumnParts,
  type SearchSteps,
  scanColumns,
  splitBlocks,
} from './search/scan-blocks.js';
export { onAnyNode, SEARCH_TIMEOUT_MS } from './search/search-failover.js';
export { timeZoneNamed } from './search/time-zone.js';
export { inResultOrder, TopHits } from './search/top-hits.js';
export { compareZones, type ZoneComparison } from './search/zone-change.js';
export { zoneWarning } from './search/zone-warning.js';
