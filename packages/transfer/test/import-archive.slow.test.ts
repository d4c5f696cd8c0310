// Imports of a mirror's files after people have downloaded and handled them.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bytesCodec, textCodec } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { addForeignFiles } from '@mendlog/test-support/foreign-files';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { importArchive } from '../src/index.ts';
import { archiveLine } from '../src/mirror/archive-format.ts';
import { OBJECT_BYTES_MAX } from '../src/stores/object-store.ts';
import { fill } from './records.ts';

const DAY = 'partition=api/date=2026-11-24';
const line = (id: number) =>
  JSON.stringify({ version: `${id}-0k3v9x2m7q1ab`, timeMs: 1, message: `é\u2028${id}` });

function folderWith(path: string, files: Record<string, string | Buffer>): string {
  mkdirSync(path, { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(path, name), content);
  return path;
}

test('archive: files that were decompressed, renamed or saved on Windows are all imported', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const from = folderWith(join(folder.path, DAY), {
    '1.ndjson.gz': gzipSync(`${line(1)}\n`),
    '2.ndjson': `${line(2)}\n`,
    '3.ndjson.gz': line(3),
    '4.txt': `\uFEFF${line(4)}\r\n\r\n${line(5)}\r\n`,
    '6.ndjson': Buffer.from(`\uFEFF${line(6)}\r\n`, 'utf16le'),
    '._1.ndjson.gz': 'resource fork',
  });
  addForeignFiles(from);
  expect(await importArchive(client, { from })).toMatchObject({ partition: 'api', added: 6 });
  const stored = await all(client.partition('api', { codec: textCodec }).scan());
  expect(stored.map(({ value }) => value)).toEqual([1, 2, 3, 4, 5, 6].map((id) => `é\u2028${id}`));

  const renamed = folderWith(join(folder.path, 'day'), { '1.ndjson': line(1) });
  await expect(importArchive(client, { from: renamed })).rejects.toThrow('--into');
  expect(await importArchive(client, { from: renamed, into: 'day' })).toMatchObject({ added: 1 });
});

test('archive: a file that cannot be read is named, with the cause', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const mebibyte = gzipSync(Buffer.alloc(2 ** 20, '\n'));
  for (const [content, cause] of [
    ['', 'is empty'],
    [gzipSync(line(1)).subarray(0, -6), 'the gzip data is truncated'],
    [Buffer.from(line(1), 'latin1'), 'utf-8'],
    [Buffer.concat(Array.from({ length: 10_000 }, () => mebibyte)), `more than ${OBJECT_BYTES_MAX}`],
  ] as const) {
    const from = folderWith(join(folder.path, DAY), { 'bad.ndjson.gz': content });
    await expect(importArchive(cluster.client, { from })).rejects.toThrow(
      new RegExp(`bad.ndjson.gz.*${cause}`),
    );
  }
});

test('archive: records that already exist in the partition are not stored again', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const orders = cluster.client.partition('orders', { codec: bytesCodec });
  await fill(cluster.client, 'orders', 50);
  writeFileSync(`${folder.path}/a.ndjson`, (await all(orders.scan())).map(archiveLine).join(''));
  expect(await importArchive(cluster.client, { from: folder.path, into: 'orders' })).toMatchObject({
    records: 50,
    added: 0,
  });
});
