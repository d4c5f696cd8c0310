/** A search request as its coordinator sees it. */

import type { Collector, Detection, PlanOptions } from '@mendlog/query';
import type { RequestedLevel } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import type { PartitionReadings } from './partition-readings.ts';
import type { SearchSnapshots } from './search-snapshots.ts';

export interface SearchRequest {
  readonly query: string;
  readonly collector: Collector;
  readonly level: RequestedLevel;
  readonly caller: RequestCaller;
  /** Set if serial partitions are to be read as snapshots. */
  readonly snapshots?: SearchSnapshots | undefined;
  readonly options: PlanOptions;
  /** The settings for detecting the fields and event times of log lines. */
  readonly readings: PartitionReadings;
  readonly shownName: (partition: string) => string;
}

export function detectionOn(partition: string, { options, readings, shownName }: SearchRequest): Detection {
  const { timeZone, logFormat } = readings.fix(partition);
  return { name: shownName(partition), partitionZone: timeZone, ...(logFormat && { logFormat }), ...options };
}
