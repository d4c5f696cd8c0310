// rsyslog's omelasticsearch and pino-elasticsearch write with a token while nodes are killed.
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient, jsonCodec } from '@mendlog/client';
import { ownerProof } from '@mendlog/node/config';
import { startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { startGateway } from '@mendlog/test-support/gateway';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { pinoElasticsearch } from './support/pino-elasticsearch.ts';
import { documentedRsyslog } from './support/rsyslog.ts';

const secret = 'a secret for the tests of senders';
const env = { MENDLOG_CLUSTER_SECRET: secret, MENDLOG_ACCESS: 'tokens' };
const linesOf = (name: string) => Array.from({ length: 2000 }, (_, n) => `${name} ${n} of "Jürgen"`);

/** Starts the nodes, and creates a partition and a token for it. */
async function prepare(nodes: Nodes, partitionId: string) {
  await nodes.start();
  const ask = async (path: string, body?: object) => {
    const headers = { authorization: `Bearer ${ownerProof(Buffer.from(secret))}` };
    const response = await fetch(nodes.urls.node1 + path, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    return JSON.parse(await response.text());
  };
  await ask('/api/partitions', { partitionId });
  const { token } = await ask('/api/tokens', { name: 'sender', append: [partitionId] });
  const { primaries } = await ask(`/api/partitions/${partitionId}`);
  const [coordinator = 'node1', second = 'node2', survivor = 'node3'] = NODE_IDS.toSorted(
    (a, b) => primaries.indexOf(a) - primaries.indexOf(b),
  );
  const client = createClient({ nodes: [nodes.urls[survivor]], secret });
  const untilStored = async (distinct: number) => {
    const stored: unknown[] = [];
    const read = async () => {
      stored.length = 0;
      for await (const { value } of client
        .partition(partitionId, { codec: jsonCodec<{ message: string }>() })
        .scan())
        stored.push(value?.message);
      return new Set(stored).size;
    };
    await eventually(`${distinct} lines`, read, (count) => count >= distinct);
    return stored;
  };
  return { token, coordinator, second, survivor, untilStored, [Symbol.asyncDispose]: () => client.close() };
}

test('omelasticsearch: no line is lost when its server is killed, nor while the majority is down', async () => {
  using folder = temporaryFolder();
  await using nodes = new Nodes(folder.path, await freeBasePort(), () => env);
  await using cluster = await prepare(nodes, 'syslog');
  const { token, coordinator, second, survivor, untilStored } = cluster;
  const at = (name: string) => join(folder.path, name);
  const sent: string[] = [];
  const log = (name: string) => {
    sent.push(...linesOf(name));
    appendFileSync(at('app.log'), `${linesOf(name).join('\n')}\n`);
  };
  const documented = documentedRsyslog('logs.md', 'rsyslog.conf');
  const servers = JSON.stringify([coordinator, survivor].map((id) => `${nodes.urls[id]}/elasticsearch`));
  writeFileSync(
    at('rsyslog.conf'),
    `global(workDirectory="${folder.path}" processInternalMessages="on" internalmsg.ratelimit.interval="0")
    module(load="imfile")
    input(type="imfile" file="${at('app.log')}" tag="app")
    if $inputname != "imfile" then stop
    ${documented.replace(/(?<=server=)\[.*\]/, servers).replace('TOKEN', token)}`,
  );
  log('before');
  await using rsyslog = startCommand('rsyslogd', ['-n', '-f', at('rsyslog.conf'), '-i', at('pid')]);
  expect(await untilStored(sent.length)).toEqual(sent);

  log('during');
  await nodes.kill([coordinator]);
  await untilStored(sent.length);

  await nodes.kill([second]);
  const reported = rsyslog.stderr.length;
  log('outage');
  await eventually(
    'rsyslog to keep a refused batch',
    () => rsyslog.stderr.slice(reported),
    (text) => text.includes('server failure 18'),
  );
  await nodes.startAlone(second);
  expect(new Set(await untilStored(sent.length))).toEqual(new Set(sent));
});

test('pino-elasticsearch: every line is stored once through a gateway, while the coordinator is killed', async () => {
  using folder = temporaryFolder();
  const basePort = await freeBasePort();
  await using nodes = new Nodes(folder.path, basePort, () => env);
  await using cluster = await prepare(nodes, 'api');
  await using _gateway = await startGateway(nodes, basePort, env);
  const { token, coordinator, untilStored } = cluster;
  const failures: unknown[] = [];
  const streams = [{ apiKey: token }, { username: 'elastic', password: token }].map((auth) =>
    pinoElasticsearch({
      node: `http://127.0.0.1:${basePort}/elasticsearch`,
      index: 'api',
      auth,
      flushBytes: 10_000,
      flushInterval: 100,
    }),
  );
  const sent: string[] = [];
  const log = (name: string) => {
    for (const [i, stream] of streams.entries()) {
      const logger = pino({ messageKey: 'message' }, stream);
      for (const line of linesOf(name + i)) logger.info(line);
      sent.push(...linesOf(name + i));
    }
  };
  for (const stream of streams) {
    stream.on('error', (error) => failures.push(error));
    stream.on('insertError', (error) => failures.push(error));
  }
  log('before');
  await untilStored(1);
  log('during');
  await nodes.kill([coordinator]);
  log('after');
  expect((await untilStored(sent.length)).sort()).toEqual(sent.sort());
  for (const stream of streams) stream.end();
  expect(failures).toEqual([]);
});
