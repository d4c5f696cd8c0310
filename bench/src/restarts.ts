/**
 * Counts what a rolling restart costs its callers: `node bench/dist/restarts.js [RESTARTS] [CALLS_PER_SECOND]`.
 * Appends, puts, gets and deletes arrive at a fixed rate, and a tail follows one of the partitions.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, createClient } from '@mendlog/client';
import { toMendlogError } from '@mendlog/core';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { atFixedRate } from './cluster/fixed-rate.js';
import { seesItsPeers } from './cluster/gauges.js';

const PARTITIONS = 8;
const KEYS = 100;
const TICK_MS = 5;
/** A restarted node catches up and compiles its code meanwhile. */
const PAUSE_MS = 5000;
const WARM_UP_MS = 10_000;
const FOLLOWED = 'p0';

const [restarts = 20, rate = 5000] = process.argv.slice(2).map(Number);
const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
const over = new AbortController();
const errors = new Map<string, number>();
const latenciesMs: number[] = [];
const appended: string[] = [];
const tailed = new Set<string>();
let repeated = 0;

try {
  const { signal } = over;
  await using nodes = await ClusterNodes.start({
    folder,
    profiles: undefined,
    signal,
    onLost: (why) => over.abort(why),
  });
  await using client = createClient({ nodes: nodes.urls });
  const following = follow(client);
  let isRolling = true;
  const load = atFixedRate({ perSecond: rate, tickMs: TICK_MS, isOver: () => !isRolling }, (number) =>
    timed(client, number),
  );
  await delay(WARM_UP_MS);
  errors.clear();
  latenciesMs.length = 0;
  const ids = Object.keys(nodes.urlOf);
  for (let i = 0; i < restarts; i++) {
    await delay(PAUSE_MS);
    await nodes.restart(ids[i % ids.length] ?? '', () => {});
    for (const url of nodes.urls) while (!(await seesItsPeers(url, signal))) await delay(50);
  }
  isRolling = false;
  await load;
  await delay(5000);
  over.abort();
  await following;
  latenciesMs.sort((a, b) => a - b);
  const at = (share: number): string =>
    (latenciesMs[Math.ceil(share * latenciesMs.length) - 1] ?? 0).toFixed(0);
  const missed = appended.filter((version) => !tailed.has(version)).length;
  console.log(
    `${restarts} restarts, ${latenciesMs.length} calls; errors: ${[...errors].join(' ') || 'none'}`,
  );
  console.log(`latency p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, max ${at(1)} ms`);
  console.log(`the tail missed ${missed} of ${appended.length} appends, and repeated ${repeated} records`);
  if (errors.size + missed > 0) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}

async function follow(client: Client): Promise<void> {
  try {
    for await (const { version } of client.partition(FOLLOWED).tail({ from: 'start', signal: over.signal }))
      if (tailed.size === tailed.add(version).size) repeated++;
  } catch (thrown) {
    if (!over.signal.aborted) throw thrown;
  }
}

/** The mix is 40% appends, 20% puts, 30% gets and 10% deletes. */
async function timed(client: Client, number: number): Promise<void> {
  const partition = client.partition(`p${Math.floor(number / 10) % PARTITIONS}`);
  const key = `key-${Math.floor(Math.random() * KEYS)}`;
  const kind = number % 10;
  const startedMs = performance.now();
  try {
    if (kind < 4) {
      const { version } = await partition.append(number);
      if (partition.name === FOLLOWED) appended.push(version);
    } else
      await (kind < 6 ? partition.put(key, number) : kind < 9 ? partition.get(key) : partition.delete(key));
  } catch (thrown) {
    const { code, message } = toMendlogError(thrown);
    const name = `${code} (${message.replaceAll(/\d+/g, 'N')})`;
    errors.set(name, (errors.get(name) ?? 0) + 1);
  }
  latenciesMs.push(performance.now() - startedMs);
}
