/**
 * Measures the network overhead for a client in its node's process, by interleaving the same calls through
 * the URL and in process: `npm run build && node bench/dist/local-client.js`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { ClosedLoop } from './cluster/closed-loop.js';

const VALUE = 'v'.repeat(256);
const ROUNDS = 15;
const ROUND_MS = 500;

const folder = mkdtempSync(join(tmpdir(), 'mendlog-bench-'));
try {
  await using node = await createNode({ dataDir: folder });
  await using remote = createClient({ nodes: [node.url] });
  await using local = createClient({ nodes: [node] });
  for (const outstanding of [1, 64]) {
    for (const [name, call] of Object.entries({
      append: (client: Client) => client.partition('orders').append(VALUE),
      get: (client: Client) => client.partition('orders').get('key'),
    })) {
      await local.partition('orders').put('key', VALUE);
      const rateOf = async (client: Client, ms: number) => {
        const loop = new ClosedLoop(() => call(client), outstanding);
        const startedMs = performance.now();
        setTimeout(() => loop.stop(), ms);
        await loop.run();
        return (loop.latencies.count * 1000) / (performance.now() - startedMs);
      };
      for (const client of [remote, local]) await rateOf(client, 4 * ROUND_MS);
      const rates: (readonly [remote: number, local: number])[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        const first = round % 2 === 0 ? remote : local;
        const one = await rateOf(first, ROUND_MS);
        const other = await rateOf(first === remote ? local : remote, ROUND_MS);
        rates.push(first === remote ? [one, other] : [other, one]);
      }
      const ratios = rates.map(([byUrl, byNode]) => byNode / byUrl).sort((a, b) => a - b);
      const median = (values: number[]) => values.sort((a, b) => a - b)[ROUNDS >> 1] ?? 0;
      console.log(
        `${name}, ${outstanding} outstanding: ${median(rates.map(([byUrl]) => byUrl)).toFixed(0)} a second by URL, ` +
          `${median(rates.map(([, byNode]) => byNode)).toFixed(0)} by the node; ratio ${median(ratios).toFixed(2)} ` +
          `(${ratios[0]?.toFixed(2)} to ${ratios.at(-1)?.toFixed(2)})`,
      );
    }
  }
} finally {
  rmSync(folder, { recursive: true });
}
