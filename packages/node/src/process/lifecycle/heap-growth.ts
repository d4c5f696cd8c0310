/**
 * Tunes V8 for a process that mainly runs a node. Records awaiting indexing outlive the young generation and
 * become old garbage. V8 runs a full collection whenever the heap grows by half, which for a heap of about 20
 * MB is once or twice a second under load. Letting it grow to four times the live size improves throughput
 * and tail latency, at a cost of about 40 MB. A large heap, as with many partitions, grows by a smaller share.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** The garbage that may accumulate, if the percentages allow it. */
const GARBAGE_BYTES = 128 * 1024 * 1024;
/** The choices are few, because V8 compiles modules anew after each change of a flag. */
const PERCENTS = [300, 150, 75];
const PERCENT_MIN = 40;

let percent: number | undefined;
/** Calls back after each full collection, which frees the object that was registered after the one before. */
const collections = new FinalizationRegistry(adjust);

/**
 * Makes garbage collections less frequent, at the cost of more memory. It affects the whole process, so
 * `createNode()` does not call it. You can call it at any time.
 */
export function letHeapGrow(): void {
  if (percent === undefined) adjust();
}

/** The percentage by which a heap may grow before its next full collection. */
function growthPercent(liveBytes: number): number {
  return PERCENTS.find((one) => (liveBytes * one) / 100 <= GARBAGE_BYTES) ?? PERCENT_MIN;
}

function adjust(): void {
  const old = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
  const next = growthPercent(old.reduce((sum, { space_used_size: bytes }) => sum + bytes, 0));
  if (next !== percent) setFlagsFromString(`--heap-growing-percent=${next}`);
  percent = next;
  collections.register({}, undefined);
}
