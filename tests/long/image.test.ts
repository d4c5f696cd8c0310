// Builds the image with Buildah, and runs the demo in it, and a node with real S3 and Kafka servers on loopback. Needs root.
import { freePort } from '@mendlog/node/free-ports';
import { untilPrinted } from '@mendlog/test-support/command';
import { eventually } from '@mendlog/test-support/eventually';
import { freeBasePort } from '@mendlog/test-support/ports';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startKafka } from '../../bench/src/targets/kafka-broker.ts';
import { BUCKET, startS3 } from '../../bench/src/targets/s3-server.ts';
import { Image } from '../system/support/buildah.ts';
import { IMAGE_USER, outputOf } from '../system/support/namespaces.ts';
import { inTopic } from '../system/support/targets.ts';

const folder = temporaryFolder();
let image: Image;

beforeAll(async () => {
  image = await Image.build(folder.path);
}, 600_000);
afterAll(() => folder[Symbol.dispose]());

async function nodeEnvironment() {
  const address = `127.0.0.1:${await freePort()}`;
  return {
    MENDLOG_ID: 'node1',
    MENDLOG_LISTEN: address,
    MENDLOG_CLUSTER: address,
    MENDLOG_CLUSTER_SECRET: 'the secret of this test cluster',
  };
}

test('image: a node runs the native kernel', async () => {
  const environment = await nodeEnvironment();
  await using node = image.run(['serve'], environment);
  await untilPrinted(node, ' listens on ');
  const status = await outputOf(image.run(['status', '--json'], environment), ['status']);
  expect(JSON.parse(status).nodes).toMatchObject([{ id: 'node1', kernel: 'native' }]);
});

test('image: runs the demo, serves, backs up to S3 and mirrors to Kafka', async () => {
  expect(await outputOf(image.exec(['id', '-u']), ['id'])).toBe(`${IMAGE_USER}\n`);
  const demo = ['demo', '--exit', '--json', '--base-port', String(await freeBasePort())];
  const report = await outputOf(image.run(demo, { MENDLOG_ACCESS: 'open' }), demo);
  expect(JSON.parse(report.trimEnd().split('\n').at(-1) ?? '')).toMatchObject({
    equal: true,
    missingAfterHeal: 0,
  });

  await using s3 = await startS3(folder.path);
  await using kafka = await startKafka(folder.path);
  const environment = { ...s3.env, AWS_REGION: s3.options.region, ...(await nodeEnvironment()) };
  const mendlog = (...args: string[]) => outputOf(image.run(args, environment), args);
  await using node = image.run(['serve'], environment);
  await untilPrinted(node, ' listens on ');
  await mendlog('append', 'orders', 'tea');

  await mendlog('backup', '--cluster', environment.MENDLOG_CLUSTER, '--to', `s3://${BUCKET}/image`);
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
