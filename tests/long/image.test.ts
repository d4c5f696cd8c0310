// Builds the image with Buildah, and runs the demo in it, and a node with real S3 and Kafka servers on loopback. Needs root.
import { freePort } from '@mendlog/node/free-ports';
import { untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { startKafka } from '../../bench/src/targets/kafka-broker.js';
import { BUCKET, startS3 } from '../../bench/src/targets/s3-server.js';
import { Image } from '../system/support/buildah.js';
import { IMAGE_USER, outputOf } from '../system/support/namespaces.js';
import { inTopic } from '../system/support/targets.js';

test('image: builds its sources offline, runs the demo, serves, backs up to S3 and mirrors to Kafka', async () => {
  using folder = temporaryFolder();
  const image = await Image.build(folder.path);
  expect(await outputOf(image.exec(['id', '-u']), ['id'])).toBe(`${IMAGE_USER}\n`);
  const demo = ['demo', '--exit', '--json', '--base-port', String(await freeBasePort())];
  const report = await outputOf(image.run(demo, { MENDLOG_ACCESS: 'open' }), demo);
  expect(JSON.parse(report.trimEnd().split('\n').at(-1) ?? '')).toMatchObject({
    equal: true,
    missingAfterHeal: 0,
  });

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
  const mendlog = (...args: string[]) => outputOf(image.run(args, environment), args);
  await using node = image.run(['serve'], environment);
  await untilPrinted(node, ' listens on ');
  await mendlog('append', 'orders', 'tea');

  await mendlog('backup', '--cluster', address, '--to', `s3://${BUCKET}/image`);
  expect(await mendlog('verify-backup', `s3://${BUCKET}/image`)).toContain('is intact');

  await kafka.createTopic('orders');
  await using _mirror = image.run(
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
