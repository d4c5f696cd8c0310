// The programs that are built on the client, with only a gateway reachable and a token that may not observe.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import pinoTransport from '@mendlog/client/pino';
import { all } from '@mendlog/test-support/collect';
import { mendlog, untilPrinted } from '@mendlog/test-support/command';
import { FirewalledCluster } from '@mendlog/test-support/firewalled-cluster';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startWebhook } from '@mendlog/test-support/webhook';
import { mirror } from '@mendlog/transfer';
import { pino } from 'pino';
import { afterAll, beforeAll, expect, test } from 'vitest';

const cluster = new FirewalledCluster();
const folder = temporaryFolder();
let token: string;
let client: Client;

beforeAll(async () => {
  await cluster.open();
  cluster.setFirewall('hold');
  ({ token } = await cluster
    .node('n1')
    .client()
    .createToken('app', { prefix: 'shop.', read: ['*'], append: ['*'] }));
  client = createClient({ nodes: [cluster.urlOf('gateway')], token });
});

afterAll(async () => {
  await client?.close();
  await cluster.close();
  folder[Symbol.dispose]();
});

const start = (line: string) =>
  mendlog(line.split(' '), {
    cwd: folder.path,
    env: { MENDLOG_CLUSTER: cluster.urlOf('gateway'), MENDLOG_TOKEN: token },
  });

test('through a gateway: `tail -f` prints what `ship` sends', async () => {
  await using tail = start('tail shipped -f');
  await untilPrinted(tail, 'waiting for records', 'stderr');
  writeFileSync(join(folder.path, 'app.log'), 'apple\n');
  await using _ship = start('ship shipped app.log --state state');
  await untilPrinted(tail, 'apple', 'stdout');
});

test('through a gateway: `alert` fires for what pino logs', async () => {
  const transport = pinoTransport({ nodes: [cluster.urlOf('gateway')], token, partition: 'api' });
  pino(transport).error('declined');
  await once(transport.end(), 'close');
  expect(await all(client.partition('api').scan())).toMatchObject([{ value: { msg: 'declined' } }]);
  using webhook = await startWebhook();
  await using _alert = start(`alert api _level:>=error --over 5m --every 100ms --webhook ${webhook.url}`);
  expect(await webhook.until(1)).toEqual([expect.stringContaining('declined')]);
});

test('through a gateway: a mirror finds its partitions and uploads them', async () => {
  const names = ['mirrored1', 'mirrored2'];
  for (const name of names) await client.partition(name).append(name);
  let uploads = '';
  await using bucket = createServer((request, response) => {
    if (request.method === 'PUT') uploads += request.url;
    request.resume().on('end', () => response.end());
  });
  const endpoint = await listenLocally(bucket);
  const stop = new AbortController();
  const written = new Set<string>();
  await mirror(client, 'mirrored*', {
    to: 's3://logs',
    s3: {
      endpoint,
      region: 'us-east-1',
      credentials: { accessKeyId: 'test-key', secretAccessKey: 'test-secret' },
    },
    batchWaitMs: 0,
    signal: stop.signal,
    onWritten: ({ partition }) => written.add(partition).size === names.length && stop.abort(),
  });
  for (const name of names) expect(uploads).toContain(name);
});
