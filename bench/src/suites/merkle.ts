/** Times how long two replicas take to find their differences, without the network, and counts their traffic. */
import { type DigestKernel, encodeFrame, originFromBits, packItems } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';
import { flag, integer, SECONDS } from '../harness/flags.ts';
import type { Run } from '../harness/run.ts';
import { defineSuite, type OptionsOf } from '../harness/suite.ts';
import { formatCell, printTable } from '../harness/table.ts';
import { type TimedCall, type Timing, timeCalls, timingRow } from '../harness/time-calls.ts';
import { COMPARED_PARTITION, compareStores } from '../repair/compare-stores.ts';

const BATCH_RECORDS = 4096;
const ORIGIN = originFromBits(7n);
const VALUE = Uint8Array.from({ length: 256 }, (_, i) => i);
const CASES = [
  { name: '1 difference', count: 1, isContiguous: false },
  { name: '100 scattered', count: 100, isContiguous: false },
  { name: '1,000 scattered', count: 1000, isContiguous: false },
  { name: '1,000 contiguous', count: 1000, isContiguous: true },
] as const;

const FLAGS = {
  records: flag(integer(3000), 'records per replica', { default: 100_000, smoke: 3000 }),
  seconds: flag(SECONDS, 'seconds per row', { default: 3, smoke: 0.03 }),
};

export default defineSuite(FLAGS, async (run, options) => {
  const title = `Two replicas of ${formatCell(options.records)} records:`;
  printTable(title, (await timeMerkle(run, options)).map(timingRow));
});

export async function timeMerkle(
  run: Run,
  { records, seconds }: OptionsOf<typeof FLAGS>,
  only?: readonly (typeof CASES)[number]['name'][],
): Promise<Timing[]> {
  run.progress(`Comparing replicas of ${formatCell(records)} records ...`);
  const kernel = loadKernel();
  await using stores = new AsyncDisposableStack();
  const storeWithout = async (missing: readonly number[]): Promise<LmdbStore> => {
    const store = await filledStore(run.folder(), { kernel, records, missing: new Set(missing) });
    return stores.adopt(store, () => store.close());
  };
  const complete = await storeWithout([]);
  const calls: TimedCall[] = [];
  for (const { name, count, isContiguous } of CASES) {
    if (only?.includes(name) === false) continue;
    const step = isContiguous ? 1 : Math.floor(records / count);
    const first = isContiguous ? Math.floor(records / 2) + 17 : Math.min(17, step);
    const store = await storeWithout(Array.from({ length: count }, (_, i) => first + i * step));
    const { missing, bytes, roundTrips } = compareStores(kernel, store, complete);
    if (missing !== count) throw new Error(`the comparison found ${missing} of ${count} differences`);
    calls.push({
      name: `Merkle comparison, ${name}`,
      note: `${formatCell(bytes)} bytes, ${roundTrips} round trips`,
      call: () => compareStores(kernel, store, complete),
    });
  }
  return await timeCalls(run, calls, seconds);
}

async function filledStore(
  dataDir: string,
  { kernel, records, missing }: { kernel: DigestKernel; records: number; missing: ReadonlySet<number> },
): Promise<LmdbStore> {
  const options = { dataDir, nodeId: 'bench', kernel, secret: new Uint8Array(32) };
  const store = LmdbStore.open(options);
  for (let first = 1; first <= records; first += BATCH_RECORDS) {
    const frames: Uint8Array[] = [];
    for (let counter = first; counter < first + BATCH_RECORDS && counter <= records; counter++)
      if (!missing.has(counter))
        frames.push(encodeFrame({ version: { counter, origin: ORIGIN }, timeMs: 1e12, value: VALUE }));
    await store.apply([packItems(COMPARED_PARTITION, frames)], []);
  }
  // After reopening, everything is in the index.
  await store.close();
  return LmdbStore.open(options);
}
