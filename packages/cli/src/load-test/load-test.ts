/** `mendlog load-test`: puts load on a running cluster and reports throughput, latency and errors. */

import { codeOf, MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import type { LatencyHistogram, LatencySummary } from '@mendlog/node/latency-histogram';
import { readConfig } from '../common/config.ts';
import { type ClusterOptions, connectTo, localUrls, tokenOf } from '../connection/connect-cluster.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { Load, type LoadOptions } from './load.ts';

export interface LoadTestOptions extends LoadOptions, Omit<ClusterOptions, 'cluster'> {
  readonly seconds: number;
  readonly consistency: ConsistencyLevel;
  readonly basePort?: number;
}

interface CallResult {
  readonly count: number;
  readonly perSecond: number;
  readonly latencyMs: LatencySummary;
}

const LIVE_INTERVAL_MS = 1000;

/** Runs the load test. Returns 0 if any write was acknowledged and no read found a record missing or altered. */
export async function runLoadTest(options: LoadTestOptions, signal: AbortSignal): Promise<number> {
  const printer = new MessagePrinter();
  const { basePort, secretFile } = options;
  const config = readConfig({ 'ports.base': basePort, secretFile }, options.config);
  const { seconds, writers, valueBytes, partitions, consistency, readShare } = options;
  // Only the local cluster, whatever MENDLOG_CLUSTER and `peers` say: the test leaves its records behind.
  const urls = localUrls(config['ports.base']);
  const target = { urls, isNamed: false, secretFile: config.secretFile, token: tokenOf(options) };
  await using cluster = await connectTo(target, signal, { consistency }).catch((cause: unknown) => {
    if (codeOf(cause) !== 'UNREACHABLE') throw cause;
    const hint = 'start one with npm start, or specify its first port with --base-port';
    throw new MendlogError('UNREACHABLE', `no cluster found at ${urls[0]}: ${hint}`, { cause });
  });
  const { url, client, health } = cluster;
  if (health.status === 'DOWN')
    throw new MendlogError('UNAVAILABLE', `the cluster at ${url} is DOWN: too few of its nodes are alive`);
  printer.say(
    `${writers} concurrent writers for ${seconds} s: values of ${valueBytes} bytes, ${partitions} partitions, ${consistency}, ${Math.round(readShare * 100)} % reads, against ${url}`,
  );
  const load = new Load(client, options);
  const startedMs = performance.now();
  const elapsedSeconds = () => (performance.now() - startedMs) / 1000;
  const live = setInterval(() => {
    printer.live(liveLine(elapsedSeconds(), load));
    load.latest.clear();
  }, LIVE_INTERVAL_MS);
  const end = setTimeout(() => load.stop(), seconds * 1000);
  signal.addEventListener('abort', () => load.stop(), { once: true });
  try {
    await load.run();
  } finally {
    clearInterval(live);
    clearTimeout(end);
  }

  // Round first, so that the printed rates equal the printed counts divided by the printed duration.
  const ranSeconds = rounded(elapsedSeconds());
  const writes = callResult(load.writes, ranSeconds);
  const reads = callResult(load.reads, ranSeconds);
  const errors = Object.fromEntries(load.errors);
  printer.say(`${writes.count} writes acknowledged at ${consistency} in ${ranSeconds.toFixed(2)} s:`);
  printer.say(callLine('writes', writes));
  if (readShare > 0) printer.say(callLine('reads', reads));
  const errorCounts = Object.entries(errors).map(([code, count]) => `${code} ${count}`);
  printer.say(`  errors: ${errorCounts.length === 0 ? 'none' : errorCounts.join(', ')}`);
  if (options.json) {
    const parameters = { writers, valueBytes, partitions, consistency, readShare };
    process.stdout.write(
      `${JSON.stringify({ seconds: ranSeconds, ...parameters, writes, reads, errors })}\n`,
    );
  }
  signal.throwIfAborted();
  return writes.count > 0 && !load.errors.has('MISSING') && !load.errors.has('ALTERED') ? 0 : 1;
}

function liveLine(seconds: number, load: Load): string {
  const { p50, p99 } = load.latest.summary();
  return `${seconds.toFixed(0).padStart(4)} s  ${load.latest.count} writes/s, p50 ${p50} ms, p99 ${p99} ms, ${load.errorCount} errors so far`;
}

function callLine(name: string, { perSecond, latencyMs }: CallResult): string {
  const { p50, p90, p99, max } = latencyMs;
  return `  ${perSecond} ${name}/s, latency p50 ${p50} ms, p90 ${p90} ms, p99 ${p99} ms, max ${max} ms`;
}

function callResult(latencies: LatencyHistogram, seconds: number): CallResult {
  return {
    count: latencies.count,
    perSecond: Math.round(latencies.count / seconds),
    latencyMs: latencies.summary(),
  };
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
