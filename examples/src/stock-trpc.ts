/** Calls a node with standard tRPC clients, over HTTP and over WebSocket: `node examples/src/stock-trpc.ts`. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNode } from 'mendlog';
import { overHttp, overWebSocket } from './trpc-clients.ts';

const dataDir = await mkdtemp(join(tmpdir(), 'mendlog-example-'));
{
  await using node = await createNode({ id: 'node1', dataDir, listen: '127.0.0.1:0' });
  await using http = overHttp(node.url);
  await using socket = overWebSocket(node.url);

  const { id, version } = await http.api.records.append.mutate({
    partitionId: 'orders',
    message: 'one coffee',
  });
  const { message } = await socket.api.records.read.query({ partitionId: 'orders', id: version });
  const { partitions } = await http.api.partitions.list.query({});
  console.log(id, message, partitions.map(({ partitionId, records }) => `${partitionId}: ${records}`).join());
}
await rm(dataDir, { recursive: true });
