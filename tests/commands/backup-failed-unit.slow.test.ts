// The command of the systemd unit that reports a failed backup, run without systemd.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const valueIn = (unit: string, key: string): string =>
  new RegExp(`^${key}=(.*)`, 'm').exec(
    readFileSync(join(import.meta.dirname, '../../ops/systemd', unit), 'utf8'),
  )?.[1] ?? '';

test('a failed backup is posted to the webhook, again if that fails', async () => {
  using folder = temporaryFolder();
  const posts: unknown[] = [];
  await using webhook = createServer(async (request, response) => {
    posts.push([request.url, request.headers['content-type'], await json(request)]);
    response.writeHead(posts.length === 1 ? 503 : 200).end();
  }).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  const { port } = webhook.address() as AddressInfo;
  writeFileSync(join(folder.path, 'webhook'), `http://127.0.0.1:${port}/hook?a=1&b=2\n`);

  const unit = valueIn('mendlog-backup.service', 'OnFailure');
  const command = valueIn(unit, 'ExecStart').replace('/etc/mendlog/', '');
  await promisify(execFile)('sh', ['-c', `env ${valueIn(unit, 'Environment')} ${command}`], {
    cwd: folder.path,
    env: { PATH: process.env.PATH },
  });
  const post = ['/hook?a=1&b=2', 'application/json', { text: expect.stringContaining('backup has failed') }];
  expect(posts).toEqual([post, post]);
});
