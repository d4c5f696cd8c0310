/** Measures what detection costs: two clusters take the same load in alternating windows. */
import { TcpTraffic } from '../cluster/tcp-traffic.ts';
import type { Run } from '../harness/run.ts';
import { type Ratio, ratioOf, timed } from '../harness/statistics.ts';
import { fixed, type Row } from '../harness/table.ts';
import type { BusyPartitions } from './busy-partitions.ts';

const BYTES = { pairs: 4, windowMs: 8000 };
const THROUGHPUT = { pairs: 16, windowMs: 3000 };
const SMOKE = { pairs: 2, windowMs: 300 };
/** Time for the index and the detector to catch up after a window. */
const SETTLE_MS = 2000;

export async function measureCost(
  run: Run,
  measured: BusyPartitions,
  baseline: BusyPartitions,
): Promise<Omit<Row, 'labels'>> {
  const alternate = async (
    { pairs, windowMs }: typeof BYTES,
    window: (busy: BusyPartitions, isOver: () => boolean) => Promise<number>,
  ): Promise<Ratio> => {
    const [ours, theirs]: [number[], number[]] = [[], []];
    for (let pair = 0; pair < pairs; pair++)
      for (const cluster of pair % 2 === 0 ? [baseline, measured] : [measured, baseline]) {
        const endMs = performance.now() + windowMs;
        (cluster === measured ? ours : theirs).push(await window(cluster, () => performance.now() >= endMs));
      }
    return ratioOf(ours, theirs);
  };
  const bytes = await alternate(run.isSmoke ? SMOKE : BYTES, async (busy, isOver) => {
    using traffic = new TcpTraffic(busy.nodes.urls, Object.values(busy.nodes.pids));
    const writes = await busy.pace(isOver);
    await run.pause(SETTLE_MS);
    return traffic.bytes() / writes;
  });
  const throughput = await alternate(run.isSmoke ? SMOKE : THROUGHPUT, async (busy, isOver) => {
    const [ms, writes] = await timed(() => busy.saturate(isOver));
    await run.pause(SETTLE_MS);
    return writes / ms;
  });
  return {
    samples: bytes.pairs + throughput.pairs,
    figures: {
      'bytes between nodes': fixed(bytes.ratio, 3),
      'standard error of bytes': bytes.standardError,
      throughput: fixed(throughput.ratio, 3),
      'standard error of throughput': throughput.standardError,
    },
  };
}
