// syslog-ng follows a file and sends it with its http() destination, while the coordinator is killed.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesCodec, createClient } from '@mendlog/client';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS, Nodes } from '@mendlog/test-support/nodes';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const LINES = 400;

test('syslog-ng: every line is stored once and unchanged, whether sent singly or in batches', async () => {
  using folder = temporaryFolder();
  await using nodes = new Nodes(folder.path, await freeBasePort());
  await nodes.start();
  await nodes.post('node1', '/api/partitions', { partitionId: 'syslog' });
  const { primaries } = await nodes.get<{ primaries: string[] }>('node1', '/api/partitions/syslog');
  const [coordinator = 'node1', survivor = 'node2'] = primaries.map((id) =>
    NODE_IDS.find((one) => one === id),
  );

  const at = (name: string) => join(folder.path, name);
  const lines = Array.from({ length: LINES }, (_, i) => `login ${i} of ${i === 50 ? 'J\xfcrgen' : 'ann'}`);
  appendFileSync(at('app.log'), `${lines.join('\n')}\n`, 'latin1');
  const url = `url("${nodes.urls[survivor]}/api/ingest/syslog")`;
  writeFileSync(
    at('syslog-ng.conf'),
    `@version: current
    log {
      source { file("${at('app.log')}" flags(no-parse)); };
      destination { http(${url}); http(${url} batch-lines(20) batch-timeout(50) persist-name("batches")); };
    };`,
  );
  const files = ['-f', at('syslog-ng.conf'), '-R', at('persist'), '-p', at('pid'), '-c', at('control')];
  const sender = spawn('syslog-ng', ['--foreground', '--no-caps', '--stderr', ...files], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let said = '';
  sender.stderr.on('data', (text) => {
    said += text;
  });
  await once(sender, 'spawn');
  const ended = once(sender, 'exit');
  const untilStored = (count: number) =>
    eventually(
      `${count} records`,
      async () => ({ said, ...(await nodes.get<{ records: number }>(survivor, '/api/partitions/syslog')) }),
      ({ records }) => records >= count,
    );
  try {
    await untilStored(1);
    await nodes.kill([coordinator]);
    await untilStored(2 * LINES);
  } finally {
    sender.kill();
    await ended;
  }

  await using client = createClient({ nodes: [nodes.urls[survivor]] });
  const stored: string[] = [];
  for await (const { value } of client.partition('syslog', { codec: bytesCodec }).scan())
    stored.push(Buffer.from(value ?? []).toString('latin1'));
  expect(stored.sort()).toEqual([...lines, ...lines].sort());
  expect(said).not.toMatch(/error|status code/i);
}, 90_000);
