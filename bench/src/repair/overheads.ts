/**
 * Counts what anti-entropy costs a busy cluster, as shares of its totals. Each count includes some other work, so each
 * share is an upper bound.
 *
 *   network   the bytes between the nodes while no write is in flight, although every partition keeps changing
 *   CPU       the profile samples of the nodes' main threads that compare replicas, hash records or update digests
 *   disk      the record hashes, and the whole LMDB file, which holds the digests
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import type { Profiler, Runtime } from 'node:inspector';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { bytesCodec, createClient } from '@mendlog/client';
import { TAG_BYTES } from '@mendlog/core';
import type { ClusterNodes } from '../cluster/cluster-nodes.ts';
import { TcpTraffic } from '../cluster/tcp-traffic.ts';
import { hasProgram } from '../harness/requirements.ts';
import type { Run } from '../harness/run.ts';
import { sum, timed } from '../harness/statistics.ts';
import { atFixedRate } from '../load/fixed-rate.ts';

export interface OverheadLoad {
  readonly partitions: number;
  readonly perSecond: number;
  readonly seconds: number;
}

/** Shares from 0 to 1. The network's is undefined if `ss` is not installed. */
interface Overheads {
  readonly network: number | undefined;
  readonly cpu: number;
  readonly disk: number;
}

const VALUE_BYTES = 256;
/** The pause between bursts of writes. Replicas compare a changed partition at most once a second. */
const QUIET_MS = 1000;
const ANTI_ENTROPY_CODE = /\/repair\/(anti-entropy|verification)\/|fingerprint|digest|\/packages\/merkle\//;
const sourceMaps = new Map<string, SourceMap | undefined>();

export async function countOverheads(run: Run, load: OverheadLoad): Promise<Overheads> {
  const profiles = run.folder();
  await using nodes = await run.startNodes({ profiles });
  await using client = createClient({ nodes: nodes.urls, timeoutMs: 60_000 });
  let records = 0;
  const append = async (number: number): Promise<void> => {
    const partition = client.partition(`busy-${number % load.partitions}`, { codec: bytesCodec });
    await partition.append(randomBytes(VALUE_BYTES));
    records++;
  };
  const writeSteadily = async (): Promise<void> => {
    const endMs = performance.now() + 1000 * load.seconds;
    await atFixedRate({ ...load, tickMs: 10, isOver: () => performance.now() >= endMs }, append);
  };

  // The first load warms the nodes up.
  await writeSteadily();
  let network: number | undefined;
  if (hasProgram('ss')) {
    const background: number[] = [];
    for (let burst = 0; burst < load.seconds; burst++) {
      await Promise.all(Array.from({ length: load.partitions }, (_, i) => append(i)));
      background.push(await bytesPerMs(nodes, () => run.pause(QUIET_MS)));
    }
    network = sum(background) / background.length / (await bytesPerMs(nodes, writeSteadily));
  }
  const [steadyMs] = await timed(writeSteadily);
  const ids = Object.keys(nodes.pids);
  await Promise.all(ids.map((id) => nodes.stop(id)));
  const samples = ids.flatMap((id) => busySamples(join(profiles, `${id}.cpuprofile`), steadyMs));
  const cpu = samples.filter(Boolean).length / samples.length;
  return { network, cpu, disk: diskShare(join(nodes.dataDir('node1'), 'log'), records) };
}

/** The rate of the traffic between the nodes during the work. */
async function bytesPerMs(nodes: ClusterNodes, work: () => Promise<void>): Promise<number> {
  using traffic = new TcpTraffic(nodes.urls, Object.values(nodes.pids));
  const [ms] = await timed(work);
  return traffic.bytes() / ms;
}

/** Returns, for each sample of a profile's last `lastMs` in which the thread was busy, whether it is anti-entropy's. */
function busySamples(file: string, lastMs: number): boolean[] {
  const profile: Profiler.Profile = JSON.parse(readFileSync(file, 'utf8'));
  const { nodes, samples = [], timeDeltas = [] } = profile;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const counted = new Set<number>();
  // A parent precedes its children, which inherit its classification.
  for (const { id, callFrame, children = [] } of nodes)
    if (counted.has(id) || ANTI_ENTROPY_CODE.test(sourceOf(callFrame)))
      for (const one of [id, ...children]) counted.add(one);
  if (counted.size === 0)
    throw new Error(`${file} has no code of anti-entropy: its source maps may be missing`);
  let leftUs = sum(timeDeltas);
  return samples.flatMap((id, i) => {
    leftUs -= timeDeltas[i] ?? 0;
    return leftUs > 1000 * lastMs || byId.get(id)?.callFrame.functionName === '(idle)'
      ? []
      : [counted.has(id)];
  });
}

/** The source file of a function in the bundled package, which is what the nodes run. */
function sourceOf({ url, lineNumber, columnNumber }: Runtime.CallFrame): string {
  const map = sourceMaps.getOrInsertComputed(url, () => {
    const file = url.startsWith('file:') && new URL(`${url}.map`);
    return file && existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
  });
  const entry = map?.findEntry(lineNumber, columnNumber) ?? {};
  return 'originalSource' in entry ? String(entry.originalSource) : url;
}

/** Random values are stored uncompressed, which is the only encoding that keeps a hash for each record. */
function diskShare(logFolder: string, records: number): number {
  const bytesOf = (name: string): number => statSync(join(logFolder, name)).size;
  const segments = readdirSync(logFolder).filter((name) => name.endsWith('.segment'));
  const indexBytes = bytesOf('data.mdb');
  return (indexBytes + TAG_BYTES * records) / (indexBytes + sum(segments.map(bytesOf)));
}
