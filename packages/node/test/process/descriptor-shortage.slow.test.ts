// Runs the built package in a process with a low limit of open files, which first uses each part during a shortage.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import {
  field,
  JSON_TYPE,
  logRecord,
  PROTOBUF_TYPE,
  resourceLogs,
  snappy,
  zstdOfRuns,
} from '../support/log-bodies.ts';

const REQUESTS: [path: string, headers?: Record<string, string>, body?: string | Uint8Array][] = [
  ['/metrics'],
  ['/console/app.css'],
  ['/v1/logs', JSON_TYPE, '{"resourceLogs":[]}'],
  ['/v1/logs', PROTOBUF_TYPE, resourceLogs(['service.name', 'app'], logRecord('tea'))],
  ['/loki/api/v1/push', JSON_TYPE, '{"streams":[]}'],
  ['/loki/api/v1/push', PROTOBUF_TYPE, snappy(field(1, field(1, '{job="app"}'), field(2, field(2, 'tea'))))],
  ['/api/ingest/app', { 'content-encoding': 'zstd' }, zstdOfRuns([['a', 10]])],
];

const application = (worker: boolean, spare: number) => `
  import { closeSync, openSync } from 'node:fs';
  import { Agent, request } from 'node:http';
  import { createNode } from '${new URL('../../../../dist/index.js', import.meta.url)}';

  async function inShortage(work) {
    const held = [];
    try { for (;;) held.push(openSync('app.mjs')); } catch {}
    for (const file of held.splice(0, ${spare})) closeSync(file);
    await work().catch(() => {});
    for (const file of held) closeSync(file);
  }
  const start = () => createNode({ dataDir: 'data', listen: '127.0.0.1:0', worker: ${worker} });
  await inShortage(start);
  const node = await start();
  const client = node.client();
  await client.partition('orders').append('tea');

  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const send = ([path, headers, body]) => new Promise((resolve, reject) =>
    request(node.url + path, { agent, headers, method: body ? 'POST' : 'GET' }, (response) =>
      response.resume().on('end', () => resolve(response.statusCode)),
    ).on('error', reject).end(body && Buffer.from(body)));
  const requests = ${JSON.stringify(REQUESTS.map(([path, headers = {}, body]) => [path, headers, body && Buffer.from(body)]))};
  const uses = [() => client.query('orders', 'tea').then(({ rows }) => rows.length), ...requests.map((one) => () => send(one))];
  const results = [];
  for (const use of uses) {
    await send(['/livez']); // Opens the connection.
    await inShortage(use);
    results.push(await use());
  }
  console.log(JSON.stringify(results));
  agent.destroy();
  await node.close();`;

test.for([
  { worker: false, spare: 0 },
  { worker: false, spare: 1 },
  { worker: true, spare: 0 },
])(
  'file descriptors: all parts work after a shortage (worker: $worker, $spare left)',
  async ({ worker, spare }) => {
    using folder = temporaryFolder();
    writeFileSync(join(folder.path, 'app.mjs'), application(worker, spare));
    const command = ['-c', 'ulimit -n 256 && exec "$0" app.mjs', process.execPath];
    const { stdout } = await promisify(execFile)('sh', command, { cwd: folder.path, timeout: 50_000 });
    expect(JSON.parse(stdout)).toEqual([1, 200, 200, 200, 200, 204, 204, 200]);
  },
);
