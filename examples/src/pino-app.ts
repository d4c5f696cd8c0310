/** Logs with pino to a node, and finds one request again: `node examples/src/pino-app.ts`. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient, createNode } from 'mendlog';
import pino from 'pino';

const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-example-'));
{
  await using node = await createNode({ id: 'node1', dataDir, listen: '127.0.0.1:0' });
  const transport = pino.transport({
    target: 'mendlog/pino',
    options: { nodes: [node.url], partition: 'api' },
  });
  const logger = pino(transport);
  logger.info({ reqId: 'r41' }, 'request completed');
  logger.error({ reqId: 'r42' }, 'upstream timed out');
  // The flush at exit would come too late for a node in the same process.
  await new Promise((resolve) => logger.flush(resolve));
  transport.end();
  await once(transport, 'close');

  await using client = createClient({ nodes: [node] });
  for await (const { partition, id } of client.search('api', 'reqId:r42 level:>=50'))
    console.log(partition, id);
}
await rm(dataDir, { recursive: true });
