/** Measures conditional puts beside plain ones, and writers that `modify` one key. */
import { bytesCodec, type Client, createClient } from '@mendlog/client';
import { randomValues } from '../comparison/random-values.ts';
import { partitionNames } from '../comparison/system.ts';
import type { Run } from '../harness/run.ts';
import { Series } from '../harness/series.ts';
import { sum } from '../harness/statistics.ts';
import { formatCell, type Row } from '../harness/table.ts';
import { repeat } from './closed-loop.ts';
import { type Update, updateOwnKeys } from './own-keys.ts';

const VALUE_BYTES = 256;
const PARTITION_COUNTS = [1, 100];
const ROUNDS = 3;
const WRITERS = 16;
const TIMEOUT_MS = 60_000;

interface Options {
  readonly urls: readonly string[];
  /** The time for all rounds of one figure. A warm-up round comes before them. */
  readonly seconds: number;
  readonly inFlight: readonly number[];
}

/** Returns a conditional update for the serial partition of each name. */
export function conditionalPuts(
  client: Client,
  names: readonly string[],
  value: () => Uint8Array,
): Update<string>[] {
  return names.map((name) => {
    const partition = client.partition(`${name}@serial`, { codec: bytesCodec });
    return async (key, ifVersion) =>
      (await partition.put(key, value(), ifVersion === undefined ? { ifAbsent: true } : { ifVersion }))
        .version;
  });
}

function plainPuts(client: Client, names: readonly string[], value: () => Uint8Array): Update<string>[] {
  return names.map((name) => {
    const partition = client.partition(name, { codec: bytesCodec });
    return async (key) => (await partition.put(key, value())).version;
  });
}

/** Alternates conditional puts with plain puts to ordinary partitions. Rejects if one fails. */
export async function putRates(run: Run, { urls, seconds, inFlight }: Options): Promise<Row[]> {
  await using client = createClient({ nodes: urls, timeoutMs: TIMEOUT_MS });
  const value = randomValues(VALUE_BYTES);
  const contenders = Object.entries({ conditional: conditionalPuts, plain: plainPuts });
  const loads = PARTITION_COUNTS.flatMap((count) =>
    inFlight.flatMap((callers) =>
      contenders.map(([contender, puts]) => ({
        name: `${count === 1 ? '1 partition' : `${count} partitions`}, ${formatCell(callers)} in flight`,
        contender,
        callers,
        call: updateOwnKeys(`${count}-${callers}`, puts(client, partitionNames(count), value)),
      })),
    ),
  );
  const series = new Series(contenders.map(([contender]) => contender));
  for (let round = 0; round <= ROUNDS; round++)
    for (const { name, contender, callers, call } of loads) {
      const { perSecond } = await repeat(run, Array(callers).fill(call), seconds / ROUNDS);
      if (round > 0) series.add(name, contender, perSecond);
    }
  return series.rows();
}

/** Lets clients increment one counter. Rejects if a call fails or an increment is lost. */
export async function modifyRates(run: Run, { urls, seconds }: Options): Promise<Row[]> {
  const counters = Array.from({ length: WRITERS }, () =>
    run.own(createClient({ nodes: urls, timeoutMs: TIMEOUT_MS })).partition<number>('counter@serial'),
  );
  const series = new Series([`${WRITERS} writers`]);
  let [increments, highest] = [0, 0];
  for (let round = 0; round <= ROUNDS; round++) {
    let [attemptsMax, longestMs] = [0, 0];
    const calls = counters.map((counter) => async () => {
      const startedMs = performance.now();
      let attempts = 0;
      const { value } = await counter.modify('count', (count = 0) => {
        attemptsMax = Math.max(attemptsMax, ++attempts);
        return count + 1;
      });
      highest = Math.max(highest, value);
      longestMs = Math.max(longestMs, performance.now() - startedMs);
    });
    const { perSecond, counts } = await repeat(run, calls, seconds / ROUNDS);
    increments += sum(counts);
    if (highest !== increments) throw new Error(`${increments} increments left the counter at ${highest}`);
    const figures = {
      'updates a second': perSecond,
      'fewest updates of a writer': Math.min(...counts),
      'most updates of a writer': Math.max(...counts),
      'most attempts of a call': attemptsMax,
      'longest call, ms': longestMs,
    };
    if (round > 0) series.addAll(`${WRITERS} writers`, figures);
  }
  return series.rows();
}
