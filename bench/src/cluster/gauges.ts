/** Reads the metrics of running nodes. */
import { setTimeout as delay } from 'node:timers/promises';
import { sum } from '../harness/statistics.ts';

const BACKLOG = ['mendlog_index_lag_bytes', 'mendlog_write_queue_bytes', 'hints_pending'] as const;
const POLL_MS = 200;

export type Gauges = Readonly<Record<string, number>>;

/** The gauges of unfinished background work. Those that a node does not export are omitted. */
export async function backlogOf(url: string, signal: AbortSignal): Promise<Gauges> {
  const text = await metricsText(url, signal);
  const exported = BACKLOG.filter((name) => samplesOf(text, name).length > 0);
  return Object.fromEntries(exported.map((name) => [name, sum(samplesOf(text, name))]));
}

export async function seesItsPeers(url: string, signal: AbortSignal): Promise<boolean> {
  return samplesOf(await metricsText(url, signal), 'mendlog_peer_up').every((sample) => sample === 1);
}

/** Sums a metric over its labels and over the nodes. */
export async function metricSum(urls: readonly string[], name: string, signal: AbortSignal): Promise<number> {
  const texts = await Promise.all(urls.map((url) => metricsText(url, signal)));
  return sum(texts.flatMap((text) => samplesOf(text, name)));
}

/** Waits until the sum of a metric satisfies `is`. */
export async function untilMetric(
  urls: readonly string[],
  { name, is, signal }: { name: string; is: (sum: number) => boolean; signal: AbortSignal },
): Promise<void> {
  while (!is(await metricSum(urls, name, signal))) await delay(POLL_MS, undefined, { signal });
}

/** The samples of one family in Prometheus' text format. */
function samplesOf(text: string, name: string): number[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .map((line) => Number(line.slice(line.lastIndexOf(' '))));
}

async function metricsText(url: string, signal: AbortSignal): Promise<string> {
  const response = await fetch(`${url}/metrics`, { signal });
  return await response.text();
}
