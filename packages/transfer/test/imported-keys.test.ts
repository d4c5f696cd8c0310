// An import gives each key the value that it had last in its source.
import { writeFileSync } from 'node:fs';
import { type Client, textCodec } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { exportFromCluster, importArchive, importIntoCluster } from '../src/index.ts';
import { ArchivedKeys } from '../src/mirror/archived-keys.ts';

const [A, B] = ['0k3v9x2m7q1aa', '0k3v9x2m7q1ab'];
const line = (version: string, timeMs: number, key: string, message?: string) =>
  JSON.stringify({ version, timeMs, key, message, deleted: message === undefined });
const BEFORE = [
  line(`1-${A}`, 10, 'price', '1'),
  line(`20-${A}`, 20, 'price', '2'),
  line(`21-${A}`, 21, 'user', 'admin'),
];
const AFTER = [line(`2-${B}`, 30, 'price', '3'), line(`3-${B}`, 31, 'user')];

async function imported(client: Client, lines: string[], options: { into: string; overwrite: boolean }) {
  using folder = temporaryFolder();
  for (const [i, text] of lines.entries()) writeFileSync(`${folder.path}/${i}.ndjson`, text);
  await importArchive(client, { from: folder.path, ...options });
  const records = await all(client.partition(options.into, { codec: textCodec }).entries());
  return records.map(({ key, value }) => `${key}=${value}`);
}

test.each([false, true])(
  'archive: the latest value wins, in any order of files (overwrite=%s)',
  async (overwrite) => {
    await using cluster = await startCluster({ nodes: 1 });
    const into = (name: string, lines: string[]) =>
      imported(cluster.client, lines, { into: name, overwrite });
    expect(await into('restored', [...AFTER, ...BEFORE])).toEqual(['price=3']);
    expect(await into('refreshed', BEFORE.toReversed())).toEqual(['price=2', 'user=admin']);
    for (let repeats = 0; repeats < 2; repeats++)
      expect(await into('refreshed', [...BEFORE, ...AFTER])).toEqual(['price=3']);
    const later = line(`4-${B}`, Date.now() + 1000, 'price', '5');
    expect(await into('refreshed', [...BEFORE, ...AFTER, later])).toEqual(['price=5']);
    // The second coordinator's clock is behind.
    expect(await into('skewed', [...BEFORE, line(`22-${B}`, 5, 'price', '4')])).toEqual(
      ['user=admin', 'price=4'].sort(),
    );
  },
);

test('archive: exceeding the memory limit for keys is an error only if the archive spans a restore', async () => {
  async function* files(counter: number) {
    yield [{ version: { counter: 5, origin: A }, timeMs: 1, key: 'a' }];
    yield [{ version: { counter, origin: B }, timeMs: 2, key: 'b' }];
  }
  await expect(ArchivedKeys.of(files(6), 300)).resolves.toBeDefined();
  await expect(ArchivedKeys.of(files(5), 300)).rejects.toMatchObject({ code: 'TOO_LARGE' });
});

test('import: overwriting a key does not use up a version that a later import from the source needs', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const [source, copy] = [client.partition('shop'), client.partition('copy')];
  const load = (lines: string[]) => importIntoCluster(client, lines, { into: 'copy', overwrite: true });
  const exports: string[][] = [];
  for (const price of [1, 2, 3]) {
    await source.put('price', price);
    await source.appendAll(['a', 'b']);
    exports.push(await all(exportFromCluster(client, 'shop')));
  }
  for (const i of [0, 1, 0, 2]) {
    await load(exports[i] ?? []);
    expect((await copy.get('price'))?.value).toBe(i + 1);
  }
  expect(await all(copy.scan())).toHaveLength(7);
});

test('import: an overwritten key is treated as a new write, with its own counter', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await cluster.client.createPartition('shop', { retention: { maxAgeMs: 3_600_000 } });
  const shop = cluster.client.partition('shop', { codec: textCodec });
  await shop.put('price', 'current');
  const before = await shop.get('price');
  let isDone = false;
  const importing = imported(cluster.client, [line(`9000-${A}`, 10, 'price', 'old')], {
    into: 'shop',
    overwrite: true,
  }).finally(() => {
    isDone = true;
  });
  while (!isDone) await shop.append('beside');
  expect(await importing).toEqual(['price=old']);
  const { id = 0 } = (await shop.get('price')) ?? {};
  expect((await shop.read(id))?.timeMs).toBeGreaterThanOrEqual(Number(before?.timeMs));
});
