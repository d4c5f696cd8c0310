/** Foreground load for other measurements: sequential appends with a pause between them. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Partition } from '@mendlog/client';
import { LatencyHistogram } from '@mendlog/core';

const VALUE = 'v'.repeat(256);
const PAUSE_MS = 12;

/** Records append latencies until `work` ends. Rejects if `work` or an append fails. */
export async function writeBeside(
  work: Promise<unknown>,
  partition: Partition<unknown>,
  latencies = new LatencyHistogram(),
): Promise<LatencyHistogram> {
  let isOver = false;
  const write = async () => {
    for (; !isOver; await delay(PAUSE_MS)) {
      const startedMs = performance.now();
      await partition.append(VALUE);
      latencies.record(performance.now() - startedMs);
    }
  };
  const end = () => {
    isOver = true;
  };
  await Promise.all([work.finally(end), write()]);
  return latencies;
}

export function latencyText(latencies: LatencyHistogram): string {
  const ms = (quantile: number) => latencies.quantileMs(quantile).toFixed(1);
  return `p50 ${ms(0.5)} ms and p99 ${ms(0.99)} ms of ${latencies.count}`;
}
