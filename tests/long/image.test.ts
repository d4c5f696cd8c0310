// Builds the files of the image, and runs them against real S3 and Kafka servers on loopback. Needs root.
import { freePort } from '@mendlog/node/free-ports';
import { expect, test } from 'vitest';
import { startKafka } from '../../bench/src/targets/kafka-broker.js';
import { BUCKET, startS3 } from '../../bench/src/targets/s3-server.js';
import { eventually } from '../support/eventually.js';
import { temporaryFolder } from '../support/temporary-folder.js';
import { buildImage, runImage } from '../system/support/image-build.js';
import { outputOf } from '../system/support/namespaces.js';
import { inTopic } from '../system/support/targets.js';

test('image: builds its sources offline, serves, backs up to S3 and mirrors to Kafka', async () => {
  using folder = temporaryFolder();
  const root = await buildImage(folder.path);
  await using s3 = await startS3(folder.path);
  await using kafka = await startKafka(folder.path);
  const address = `127.0.0.1:${await freePort()}`;
  const environment = {
    ...s3.env,
    AWS_REGION: s3.options.region,
    MENDLOG_ID: 'node1',
    MENDLOG_LISTEN: address,
    MENDLOG_CLUSTER: address,
    MENDLOG_CLUSTER_SECRET: 'the secret of this test cluster',
  };
  const mendlog = (...args: string[]) => outputOf(runImage(root, args, environment), args);
  await using node = runImage(root, ['serve'], environment);
  await eventually(
    'the node to listen',
    () => node.stdout + node.stderr,
    (said) => said.includes(' listens on '),
  );
  await mendlog('append', 'orders', 'tea');

  await mendlog('backup', '--cluster', address, '--to', `s3://${BUCKET}/image`);
  expect(await mendlog('verify-backup', `s3://${BUCKET}/image`)).toContain('is intact');

  await kafka.createTopic('orders');
  await using _mirror = runImage(
    root,
    ['mirror', 'orders', '--to', `kafka://${kafka.address}/orders`],
    environment,
  );
  const mirrored = await eventually(
    'the record to reach Kafka',
    () => inTopic(kafka, 'orders'),
    (all) => all.length > 0,
  );
  expect(mirrored).toMatchObject([{ partition: 'orders', value: '"tea"' }]);
});
