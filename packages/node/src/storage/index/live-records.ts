/** Finds the live records of a log entry by looking up each one. The entry's stored usage should agree. */

import type { LogEntry } from '../log/log-entry.js';
import { FoundRecords } from '../reads/found-records.js';
import type { VersionIndex } from './version-index.js';

export interface LiveRecords {
  /** Grouped by partition, in entry order. Groups without live records are omitted. */
  readonly groups: readonly { readonly partitionId: number; readonly places: readonly number[] }[];
  readonly records: number;
  /** Bytes of their frames. */
  readonly bytes: number;
}

export function liveRecordsOf(index: VersionIndex, arrival: number, entry: LogEntry): LiveRecords {
  const groups: { partitionId: number; places: number[] }[] = [];
  const found = new FoundRecords(entry.records);
  let records = 0;
  let bytes = 0;
  for (const { partitionId, from, to } of entry.groups()) {
    // A group's records fall in few blocks, and each block is looked up once.
    for (let place = from; place < to; place++) found.seek(place, entry.version(place));
    index.locate(partitionId, found, found.soughtByCounter(from, to), 'locations');
    const places: number[] = [];
    for (let place = from; place < to; place++) {
      if (!found.isAt(place, arrival, entry.ordinal(place))) continue;
      places.push(place);
      bytes += entry.length(place);
    }
    if (places.length > 0) groups.push({ partitionId, places });
    records += places.length;
  }
  return { groups, records, bytes };
}
