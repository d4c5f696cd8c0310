/** One replica of the service. It is configured by environment variables, which start.ts sets. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { createNode } from 'mendlog';
import pino from 'pino';
import { z } from 'zod';
import { basicLogin } from './login.ts';
import { createApp } from './routes.ts';
import { openTrail } from './trail.ts';

const DAY_MS = 24 * 3600 * 1000;
const DRAIN_MS = 2000;

const JsonTable = z
  .string()
  .transform((text): unknown => JSON.parse(text))
  .pipe(z.record(z.string(), z.string()));
const env = z
  .object({
    HOST: z.string().default('127.0.0.1'),
    PORT: z.coerce.number(),
    PASSWORDS: JsonTable,
    NODE_ID: z.string(),
    NODE_LISTEN: z.string(),
    DATA_DIR: z.string(),
    PEERS: JsonTable,
    CLUSTER_SECRET: z.string(),
  })
  .parse(process.env);

// This log must be readable while the cluster is down.
const stderr = pino({ level: 'warn', name: env.NODE_ID }, process.stderr);
const node = await createNode({
  id: env.NODE_ID,
  dataDir: env.DATA_DIR,
  listen: env.NODE_LISTEN,
  peers: env.PEERS,
  secret: env.CLUSTER_SECRET,
  log: stderr,
});
const client = node.client();
await node.ready({ timeoutMs: 120_000 });
await client.ensurePartition('audit', { retention: { maxAgeMs: 365 * DAY_MS } });
await client.ensurePartition('service-logs', { retention: { maxAgeMs: 7 * DAY_MS } });

const logger = pino({
  name: env.NODE_ID,
  transport: {
    target: 'mendlog/pino',
    options: { nodes: Object.values(env.PEERS), secret: env.CLUSTER_SECRET, partition: 'service-logs' },
  },
});
const trail = openTrail(client, stderr);
const app = createApp({ node, trail, logger, userOf: basicLogin(env.PASSWORDS) });

const stopping = new AbortController();
const stopped = once(stopping.signal, 'abort');
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopping.abort());
const consumer = trail.consume(stopping.signal).catch((err: unknown) => {
  if (stopping.signal.aborted) return stderr.warn({ err }, 'the last batch will be handled again');
  stderr.fatal({ err }, 'the consumer has failed');
  process.exitCode = 1;
  stopping.abort();
});
console.log(
  `${env.NODE_ID} (pid ${process.pid}) serves ${await app.listen({ host: env.HOST, port: env.PORT })}`,
);

await stopped;
// A console's tail keeps the server open until the node closes, so the wait for requests has a limit.
await Promise.all([consumer, Promise.race([app.close(), setTimeout(DRAIN_MS, undefined, { ref: false })])]);
await new Promise((resolve) => logger.flush(resolve));
await node.close();
app.server.closeAllConnections();
