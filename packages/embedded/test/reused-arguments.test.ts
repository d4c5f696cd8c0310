// A call uses its arguments as they were when it was made, whatever the caller does with them afterwards.
import { bytesCodec, type Codec, createClient } from '@mendlog/client';
import { allValues } from '@mendlog/test-support/collect';
import { draftsOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';
import { createNode } from '../src/index.ts';

const FOUR = [1, 2, 3, 4];

describe.each(['network', 'in-process'])('reused arguments (%s)', (path) => {
  async function start() {
    const folder = temporaryFolder();
    const node = await createNode({ dataDir: folder.path });
    const client = path === 'network' ? createClient({ nodes: [node.url] }) : node.client();
    const close = async () => {
      await client.close();
      await node.close();
      folder[Symbol.dispose]();
    };
    return { client, [Symbol.asyncDispose]: close };
  }

  test.each([8, 100_000])('every kind of write copies its value (bytes=%d)', async (bytes) => {
    await using started = await start();
    const chunks = started.client.partition('chunks', { codec: bytesCodec });
    const buffer = Buffer.alloc(bytes);
    function* filled() {
      for (const n of FOUR) yield buffer.fill(n);
    }
    function* entries() {
      for (const value of filled()) yield [`many-${value[0]}`, value] as const;
    }
    await Promise.all(FOUR.map((n) => chunks.append(buffer.fill(n))));
    await Promise.all(FOUR.map((n) => chunks.put(`key-${n}`, buffer.fill(n))));
    await chunks.appendAll(filled());
    await chunks.putMany(entries());
    const stored = (await allValues(chunks.scan())).map((value) => value.at(-1));
    expect(stored).toEqual(Array(4).fill(FOUR).flat());
  });

  test('a codec may reuse its buffer, but must return bytes', async () => {
    await using started = await start();
    const scratch = new Uint8Array(4);
    const codec: Codec<number> = { encode: (n) => scratch.fill(n).subarray(1, 2), decode: ([n = 0]) => n };
    const numbers = started.client.partition('numbers', { codec });
    await numbers.appendAll(FOUR);
    Reflect.set(codec, 'encode', String);
    await expect(numbers.append(5)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    expect(await allValues(numbers.scan())).toEqual(FOUR);
  });

  test('options are copied', async () => {
    await using started = await start();
    const { client } = started;
    const retention = { maxRecords: 10 };
    const creating = client.createPartition('numbers', { retention });
    retention.maxRecords = 20;
    expect(await creating).toMatchObject({ retention: { maxRecords: 10 } });
    const numbers = client.partition('numbers');
    const configuring = numbers.update({ retention });
    retention.maxRecords = 30;
    expect(await configuring).toMatchObject({ retention: { maxRecords: 20 } });

    const consistency = { r: 1, w: 1 };
    const appending = numbers.appendAll(FOUR, { consistency });
    consistency.w = 3;
    expect(await appending).toHaveLength(FOUR.length);

    const range = { limit: 1 };
    const scanning = numbers.scan(range);
    range.limit = 3;
    expect(await allValues(scanning)).toEqual([1]);
  });
});

test('reused arguments: a binary secret may be wiped once the node has started', async () => {
  using folder = temporaryFolder();
  const newSecret = () => Buffer.alloc(32, 0xfe);
  const secret = newSecret();
  await using node = await createNode({ dataDir: folder.path, access: 'tokens', secret });
  secret.fill(0);
  await node.client().partition('orders').append('tea');
  await using client = createClient({ nodes: [node.url], secret: newSecret() });
  expect(await allValues(client.partition('orders').scan())).toEqual(['tea']);
});

test('reused arguments: node.service.write neither keeps nor changes the bytes', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const group = draftsOf('orders', [Buffer.from('"tea"')]);
  const writing = node.service.write([group], {});
  group.bytes.fill(0);
  expect(await writing).toMatchObject([{ ok: true }]);
  expect(group.bytes.every((byte) => byte === 0)).toBe(true);
  expect(await allValues(node.client().partition('orders').scan())).toEqual(['tea']);
});
