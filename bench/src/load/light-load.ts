/** Foreground load for other measurements: sequential appends with a pause between them. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Partition } from '@mendlog/client';
import { timed } from '../harness/statistics.ts';

const VALUE = 'v'.repeat(256);
const PAUSE_MS = 12;

/** Resolves to the latencies of appends until `work` ends. Rejects if `work` or an append fails. */
export async function appendDuring(work: Promise<unknown>, partition: Partition<unknown>): Promise<number[]> {
  const latenciesMs: number[] = [];
  let isOver = false;
  const write = async (): Promise<void> => {
    for (; !isOver; await delay(PAUSE_MS)) latenciesMs.push((await timed(() => partition.append(VALUE)))[0]);
  };
  const end = (): void => {
    isOver = true;
  };
  await Promise.all([work.finally(end), write()]);
  return latenciesMs;
}
