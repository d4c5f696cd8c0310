/** What a coordinator is asked to search for, and what that means on each partition. */

import {
  type Collector,
  type CompiledQuery,
  compileSearch,
  type Detection,
  type Matcher,
  type PlanOptions,
  planQuery,
} from '@mendlog/query';
import type { RequestedLevel } from '../../protocol/record-service.js';
import type { RequestCaller } from '../../protocol/request-caller.js';
import type { PartitionReadings } from './partition-readings.js';

export interface SearchRequest {
  readonly query: string;
  readonly collector: Collector;
  readonly level: RequestedLevel;
  readonly caller: RequestCaller;
  /** Set for `query`. */
  readonly detection?: QueryContext;
}

interface QueryContext {
  readonly options: PlanOptions;
  readonly readings: PartitionReadings;
  readonly shownName: (partition: string) => string;
}

export function detectionOn(partition: string, { options, readings, shownName }: QueryContext): Detection {
  const { timeZone, logFormat } = readings.of(partition);
  return { name: shownName(partition), partitionZone: timeZone, ...(logFormat && { logFormat }), ...options };
}

/** Throws BAD_REQUEST. */
export function compilerOf(
  matcher: Matcher,
  { query, collector, detection }: SearchRequest,
): (partition: string) => CompiledQuery {
  if (detection === undefined) {
    const compiled = compileSearch(matcher, query, collector.goal);
    return () => compiled;
  }
  const plan = matcher.compilePlan(planQuery(query, detection.options));
  return (partition) => plan.on(detection.shownName(partition), detection.readings.compiled(partition));
}
