/** One replica of the service. It is configured by environment variables, which start.ts sets. */
import { once } from 'node:events';
import { join } from 'node:path';
import express from 'express';
import { createNode, MendlogError } from 'mendlog';
import { build } from 'rolldown';
import { z } from 'zod';
import { project, report } from './jobs.ts';

const text = z.string();
const env = z
  .object({ PORT: z.coerce.number(), NODE_ID: text, DATA_DIR: text, PEERS: text, CLUSTER_SECRET: text })
  .parse(process.env);
const peers = z.record(text, text).parse(JSON.parse(env.PEERS));

// A real project does this when it is built.
const page = await build({ input: join(import.meta.dirname, 'page.ts'), platform: 'browser', write: false });

const node = await createNode({
  id: env.NODE_ID,
  dataDir: env.DATA_DIR,
  listen: new URL(peers[env.NODE_ID] ?? '').host,
  peers,
  secret: env.CLUSTER_SECRET,
});
const client = node.client();
await node.ready({ timeoutMs: 120_000 });

const logs = node.handler('/logs', {
  authorize: () => ({ name: 'visitor', read: ['job.*', 'progress@serial'] }),
});
const app = express().use(logs);
app.get('/', (_, response) => {
  response.send(`<!doctype html><title>Jobs</title><script type="module" src="page.js"></script>
    <h2>This job</h2><ol id="events"></ol><h2>All jobs</h2><ul id="progress"></ul>`);
});
app.get('/readyz', async (_, response) => {
  response.sendStatus((await node.health({ synced: true })).isReady ? 200 : 503);
});
app.get('/page.js', (_, response) => response.type('js').send(page.output[0].code));
app.put('/jobs/:job/events/:key', express.json(), async ({ params, body }, response) => {
  try {
    response.json(await report(client, params.job, body, params.key));
  } catch (error) {
    if (!(error instanceof MendlogError)) throw error;
    response.status(error.httpStatus).json({ error: error.message });
  }
});
const server = app.listen(env.PORT, '127.0.0.1');
server.on('upgrade', (request, socket, head) => logs.upgrade(request, socket, head) || socket.destroy());
await once(server, 'listening');
console.log(`${env.NODE_ID} serves http://127.0.0.1:${env.PORT}`);

const stopping = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopping.abort());
try {
  await project(client, stopping.signal);
} finally {
  server.close();
  await node.close();
  server.closeAllConnections();
}
