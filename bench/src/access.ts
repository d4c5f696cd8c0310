/**
 * The cost of tokens and the effect of rate limits: `npm run build && node bench/dist/access.js [cost|flood]`
 *
 *   cost    appends with a token, interleaved with appends that use the cluster secret and need no lookup
 *   flood   the latency of one token's appends, alone and while another token floods the REST API
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, createClient } from '@mendlog/client';
import { LatencyHistogram } from '@mendlog/core';
import type { LimitOptions } from '@mendlog/node';
import { latencyText, writeBeside } from './cluster/calm-writer.js';
import { ClusterNodes } from './cluster/cluster-nodes.js';
import { ratioOf } from './cluster/ratio.js';
import { postScript, wrk } from './cluster/wrk.js';

const SECRET = 'a secret of the benchmark';
const VALUE = 'v'.repeat(256);
/** Many short rounds, because the machine's speed varies from second to second. */
const ROUNDS = 1500;
const FLOOD_ROUNDS = 4;
const FLOOD_SECONDS = 5;
const OUTSTANDING = 1024;
const WARM_UP_MS = 10_000;
const LIMITS: LimitOptions = { requestsPerSecond: 100 };

const stopping = new AbortController();
process.once('SIGINT', () => stopping.abort(new Error('interrupted')));
const [only] = process.argv.slice(2);
if (only !== 'flood') await withCluster({}, measureCost);
if (only !== 'cost') await withCluster(LIMITS, measureFlood);

async function withCluster(
  limits: LimitOptions,
  measure: (nodes: ClusterNodes, owner: Client) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
  try {
    await using nodes = await ClusterNodes.start({
      folder,
      profiles: undefined,
      onLost: (why) => stopping.abort(why),
      signal: stopping.signal,
      node: { access: 'tokens', secret: SECRET, limits },
    });
    await using owner = createClient({ nodes: nodes.urls, secret: SECRET });
    await measure(nodes, owner);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureCost(nodes: ClusterNodes, owner: Client): Promise<void> {
  const { token } = await owner.createToken('a service', { append: ['orders*'], read: ['orders*'] });
  await using service = createClient({ nodes: nodes.urls, token });
  const [bySecret, byToken] = [appending(owner), appending(service)];
  for (const endMs = performance.now() + WARM_UP_MS; performance.now() < endMs; )
    await bySecret().then(byToken);
  const rates = new Map([bySecret, byToken].map((append) => [append, [] as number[]]));
  for (let round = 0; round < ROUNDS; round++)
    for (const append of Math.random() < 0.5 ? [bySecret, byToken] : [byToken, bySecret])
      rates.get(append)?.push(await append());
  const { more, standardError } = ratioOf(rates.get(bySecret) ?? [], rates.get(byToken) ?? []);
  console.log(
    `with a token ${(1 + more).toFixed(3)} as many appends a second as by the secret, standard error ${standardError.toFixed(3)}`,
  );
}

/** Returns a function that issues OUTSTANDING appends over 64 partitions and resolves to their rate. */
function appending(client: Client): () => Promise<number> {
  const partitions = Array.from({ length: OUTSTANDING }, (_, i) => client.partition(`orders${i % 64}`));
  return async () => {
    const startedMs = performance.now();
    await Promise.all(partitions.map((partition) => partition.append(VALUE)));
    return OUTSTANDING / (performance.now() - startedMs);
  };
}

async function measureFlood(nodes: ClusterNodes, owner: Client): Promise<void> {
  const [calm, greedy] = await Promise.all(
    ['calm', 'greedy'].map((name) => owner.createToken(name, { append: [`${name}*`] })),
  );
  await using service = createClient({ nodes: nodes.urls, token: calm?.token });
  const partition = service.partition('calm');
  const script = postScript({ partitionId: 'greedy', message: 'more' }, greedy?.token);
  const flood = (seconds: number) => wrk(`${nodes.urls[0]}/api/write`, { script, connections: 64, seconds });
  await writeBeside(flood(WARM_UP_MS / 1000), partition);
  const [alone, beside] = [new LatencyHistogram(), new LatencyHistogram()];
  let refused = 0;
  for (let round = 0; round < FLOOD_ROUNDS; round++) {
    await writeBeside(delay(FLOOD_SECONDS * 1000), partition, alone);
    const flooding = flood(FLOOD_SECONDS);
    await writeBeside(flooding, partition, beside);
    refused += (await flooding).failed;
  }
  console.log(
    `the calm token: ${latencyText(alone)} alone, ${latencyText(beside)} beside a flood, of which ${refused} were refused`,
  );
}
