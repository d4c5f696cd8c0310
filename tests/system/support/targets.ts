// Reads back what a mirror has written to Kafka or S3, with the targets' own clients.
import { randomUUID } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { GetObjectCommand, paginateListObjectsV2, S3Client } from '@aws-sdk/client-s3';
import { Consumer } from '@platformatic/kafka';
import type { KafkaBroker } from '../../../bench/src/targets/kafka-broker.ts';
import { BUCKET, type S3Server } from '../../../bench/src/targets/s3-server.ts';

export interface Mirrored {
  readonly partition: string;
  readonly version: string;
  readonly key: string | undefined;
  /** Undefined for a tombstone. */
  readonly value: string | undefined;
}

export async function inTopic({ address }: KafkaBroker, topic: string): Promise<Mirrored[]> {
  const consumer = new Consumer({
    clientId: 'test',
    groupId: `test-${randomUUID()}`,
    bootstrapBrokers: [address],
  });
  try {
    const ends = (await consumer.listOffsets({ topics: [topic] })).get(topic) ?? [];
    const count = Number(ends.reduce((sum, end) => sum + end, 0n));
    const found: Mirrored[] = [];
    if (count === 0) return found;
    for await (const message of await consumer.consume({
      topics: [topic],
      mode: 'earliest',
      autocommit: false,
      maxWaitTime: 100,
    })) {
      const headers = Object.fromEntries([...message.headers].map((header) => header.map(String)));
      const [key, value] = [message.key?.toString(), message.value?.toString()];
      found.push({
        partition: headers['mendlog-partition'],
        version: headers['mendlog-version'],
        key,
        value,
      });
      if (found.length >= count) break;
    }
    return found;
  } finally {
    await consumer.close(true);
  }
}

export async function inArchive({ options }: S3Server, prefix: string): Promise<Mirrored[]> {
  const client = new S3Client({ ...options, forcePathStyle: true });
  const found: Mirrored[] = [];
  for await (const { Contents = [] } of paginateListObjectsV2(
    { client },
    { Bucket: BUCKET, Prefix: `${prefix}/` },
  ))
    for (const { Key = '' } of Contents) {
      const { Body } = await client.send(new GetObjectCommand({ Bucket: BUCKET, Key }));
      const [, partition = ''] = /\/partition=([^/]+)\/date=\d{4}-\d\d-\d\d\//.exec(Key) ?? [];
      for (const line of gunzipSync((await Body?.transformToByteArray()) ?? '')
        .toString()
        .trimEnd()
        .split('\n')) {
        const { version, key, message } = JSON.parse(line);
        found.push({ partition, version, key, value: message });
      }
    }
  client.destroy();
  return found;
}
