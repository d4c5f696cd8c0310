/** Splits an index step into slices, so that concurrent reads and writes wait for one slice at most. */
import type { Run } from '../log/located-record.js';

/** The cost limit of a slice, and the overhead of a partition, in records (about a microsecond each). */
const SLICE_COST_MAX = 4096;
const PARTITION_COST = 16;
/** The target number of slices per step, within the cost limits. */
const SLICES = 64;
const SLICE_COST_MIN = 256;

export type ArrivedRuns = readonly [partitionId: number, runs: readonly Run[]];

export function recordsIn(runs: readonly Run[]): number {
  let records = 0;
  for (const { from, to } of runs) records += to - from;
  return records;
}

export function slicesOf(arrived: readonly ArrivedRuns[]): ArrivedRuns[][] {
  const costOf = ([, runs]: ArrivedRuns) => PARTITION_COST + recordsIn(runs);
  const total = arrived.reduce((sum, ofPartition) => sum + costOf(ofPartition), 0);
  const costMax = Math.min(SLICE_COST_MAX, Math.max(SLICE_COST_MIN, total / SLICES));
  const slices: ArrivedRuns[][] = [];
  let cost = costMax;
  for (const ofPartition of arrived) {
    if (cost >= costMax) {
      slices.push([]);
      cost = 0;
    }
    slices.at(-1)?.push(ofPartition);
    cost += costOf(ofPartition);
  }
  return slices;
}
