// The chart's backup and restore Jobs against a real S3 server. Needs root, `helm` and `weed`.
import { join } from 'node:path';
import { startCommand } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { BUCKET, startS3 } from '../../bench/src/targets/s3-server.js';
import { render } from '../system/support/chart.js';
import { Kubernetes } from '../system/support/kubernetes.js';

/** The arguments with which Node.js forwards connections. */
function relay(from: object, to: object): string[] {
  const forward = `(socket) => stream.pipeline(socket, net.connect(${JSON.stringify(to)}), socket, () => {})`;
  return ['--eval', `net.createServer(${forward}).listen(${JSON.stringify(from)}, () => console.log('up'))`];
}

test('helm pods: Jobs back up to S3 with credentials from a Secret, prune, and restore a chosen backup', async () => {
  using folder = temporaryFolder();
  await using s3 = await startS3(folder.path);
  await using cluster = new Kubernetes(folder.path);
  // The pods have no route to the server's loopback address, so a Unix socket connects the two networks.
  const path = join(folder.path, 's3.sock');
  const { hostname: host, port } = new URL(s3.options.endpoint);
  const { namespace, address } = cluster.addHost();
  await using outer = startCommand(process.execPath, relay({ path }, { host, port }));
  await using inner = startCommand('ip', [
    'netns',
    'exec',
    namespace,
    process.execPath,
    ...relay({ port }, { path }),
  ]);
  await eventually('the relays to listen', () => outer.stdout && inner.stdout, Boolean);

  cluster.secrets.set('bucket', { ...s3.env, AWS_ENDPOINT_URL: `http://${address}:${port}` });
  const backup = {
    enabled: true,
    to: `s3://${BUCKET}/nightly`,
    keep: 2,
    env: [{ name: 'AWS_REGION', value: s3.options.region }],
    envFrom: [{ secretRef: { name: 'bucket' } }],
  };
  const install = async (...restoreArgs: string[]) => {
    const values = { plaintext: true, shutdownDelayMs: 0, replicas: 1, founders: 1 };
    await cluster.apply(render({ ...values, backup: { ...backup, restoreArgs } }));
    await cluster.untilReady();
  };
  await install();
  for (const colour of ['red', 'green', 'blue']) {
    await cluster.pod('mendlog-0').exec('mendlog', 'append', 'colours', colour);
    await cluster.runJob('mendlog-backup');
  }

  await cluster.apply([]);
  cluster.deleteClaim('data-mendlog-0');
  await install('--backup=1');
  await expect(cluster.runJob('mendlog-restore')).rejects.toThrow('no backup');
  await install('--backup=2');
  await cluster.runJob('mendlog-restore');
  expect(await cluster.pod('mendlog-0').exec('mendlog', 'scan', 'colours', '--raw')).toBe('red\ngreen\n');
});
