// The error messages of the commands for consumers, mirrors and imports.
import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { MAIN, mendlog, runMendlog, untilPrinted } from '@mendlog/test-support/command';
import { listenLocally } from '@mendlog/test-support/listen';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const s3At = (endpoint: string) => ({
  AWS_ENDPOINT_URL: endpoint,
  AWS_ENDPOINT_URL_S3: endpoint,
  AWS_ACCESS_KEY_ID: 'test-key',
  AWS_SECRET_ACCESS_KEY: 'test-secret',
  AWS_EC2_METADATA_DISABLED: 'true',
});

test.concurrent('an invalid command fails with a message that names the cause', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const url = cluster.urls.join();
  for (const [args, cause] of [
    ['consumers apii', 'no partition apii'],
    [`import ${'0'.repeat(16)}-${'a'.repeat(24)}.ndjson.gz`, 'name its folder'],
    ['mirror api --to s3://logs/archive --tls', 'are for Kafka'],
    ['backup --to s3://logs/backup', 'AWS_ENDPOINT_URL'],
  ] as const) {
    const { status, stderr } = await runMendlog([...args.split(' '), '--cluster', url], {
      env: s3At(new URL(url).host),
    });
    expect(stderr).toContain(cause);
    expect(status).not.toBe(0);
  }
});

test.concurrent('a mirror reports a target that accepts connections and does not respond', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await cluster.client.partition('api').append(1);
  await using silent = createServer((socket) => socket.on('error', () => {}).resume());
  const endpoint = await listenLocally(silent);
  await using mirror = mendlog(
    ['mirror', 'api', '--to', 's3://logs/archive', '--cluster', cluster.urls.join()],
    {
      env: s3At(endpoint),
    },
  );
  await untilPrinted(mirror, 's3://logs/archive has been waiting', 'stderr');
  expect(await cluster.client.consumers.list()).toMatchObject([{ lag: 1 }]);
});

test.concurrent('an interrupted import says how to resume', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const child = spawn(process.execPath, [MAIN, 'import', '-', '--cluster', cluster.urls.join()]);
  const said = text(child.stderr);
  // More than a pipe holds, so the write ends only once the import is reading.
  await new Promise((resolve) => child.stdin.write(`${' '.repeat(1000)}\n`.repeat(2000), resolve));
  child.kill('SIGINT');
  expect(await said).toContain('the import is incomplete: run it again');
});
