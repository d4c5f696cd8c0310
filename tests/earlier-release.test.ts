// Nodes and clients of an earlier release beside those of this build: neighbouring releases work together.
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { afterAll, expect, test } from 'vitest';
import { copyAsCrashed } from '../packages/node/test/crash-image.js';
import { eventually } from '../packages/node/test/eventually.js';
import { temporaryFolder } from '../packages/node/test/temporary-folder.js';
import { type Create, TestCluster } from '../packages/node/test/test-cluster.js';

interface Release {
  readonly createClient: typeof createClient;
  readonly createNode: Create;
}

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

/** Made by scripts/bundle-release.mjs, of the commit that its name tells. */
const earlier = await load('released-1efed09.mjs.gz');
const today: Release = { createClient, createNode };

async function load(name: string): Promise<Release> {
  const file = join(folder.path, 'released.mjs');
  writeFileSync(file, gunzipSync(readFileSync(resolve(import.meta.dirname, 'fixtures', name))));
  symlinkSync(
    resolve(import.meta.dirname, '../packages/node/node_modules'),
    join(folder.path, 'node_modules'),
  );
  return await import(pathToFileURL(file).href);
}

async function everyCall(release: Release, url: string, name: string): Promise<void> {
  await using client = release.createClient({ nodes: [url] });
  const partition = client.partition(name);
  const all = { consistency: 'ALL' } as const;
  const { id } = await partition.append('appended', all);
  expect((await partition.appendMany(['one', 'two'], all)).map(({ ok }) => ok)).toEqual([true, true]);
  await partition.put('key', 'put', all);
  expect(await partition.get('key', all)).toMatchObject({ value: 'put' });
  expect(await partition.read(id, all)).toMatchObject({ value: 'appended' });
  await partition.delete('key', all);
  const values = async (records: AsyncIterable<{ readonly value?: unknown }>): Promise<unknown[]> => {
    const found: unknown[] = [];
    for await (const { value } of records) if (found.push(value) === 3) break;
    return found;
  };
  expect(await values(partition.scan(all))).toEqual(['appended', 'one', 'two']);
  expect(await values(partition.tail({ from: 'start' }))).toEqual(['appended', 'one', 'two']);
}

/** Changes of partitions, which only today's client makes. */
async function everyChange(url: string, name: string): Promise<void> {
  await using client = createClient({ nodes: [url] });
  await client.createPartition(name, { retention: { maxRecords: 1000 } });
  const partition = client.partition(name);
  await partition.append('x');
  expect(await partition.configure({ consistency: 'ALL' })).toMatchObject({ name, consistency: 'ALL' });
  expect(await partition.trim(1)).toMatchObject({ trimmedTo: 1 });
  const names: string[] = [];
  for await (const one of client.partitions()) names.push(one.name);
  expect(names).toContain(name);
  await partition.drop();
  expect(await partition.details()).toBeUndefined();
}

test.each([
  { nodes: 'one of three', old: ['n3'] },
  { nodes: 'two of three', old: ['n1', 'n2'] },
])('earlier release: nodes and clients of both work together ($nodes are earlier)', async ({ old }) => {
  const start: Create = (options) => (old.includes(options.id) ? earlier : today).createNode(options);
  await using cluster = await TestCluster.start(3, { reconciliation: { intervalMs: 60_000 } }, start);
  for (const id of cluster.ids) {
    await everyCall(today, cluster.urlOf(id), `of-today-by-${id}`);
    await everyCall(earlier, cluster.urlOf(id), `earlier-by-${id}`);
    await everyChange(cluster.urlOf(id), `changed-by-${id}`);
  }

  // One is away meanwhile, and is brought what it missed.
  const { service } = cluster.node('n1');
  await cluster.stop('n3');
  await service.createPartition('created', { retention: { maxRecords: 1000 } });
  await using client = createClient({ nodes: [cluster.urlOf('n1')] });
  for (let i = 0; i < 20; i++) await client.partition('created').append(i);
  await cluster.start('n3');
  await eventually(
    { for: 'three equal nodes' },
    () => Promise.all(cluster.services.map(async (one) => (await one.summary())[0]?.root)),
    (roots) => new Set(roots).size === 1,
  );
  expect(await service.health()).toMatchObject({ status: 'UP' });
  const ofToday = cluster.ids.find((id) => !old.includes(id)) ?? '';
  const compared = await cluster.ask(ofToday, (call) => call.cluster.replicas.query());
  expect(compared).toEqual({ total: 7, differing: 0, partitions: expect.any(Array) });
});

test('earlier release: a closed folder goes back and forth, and one with a journal is refused', async () => {
  using closed = temporaryFolder();
  using crashed = temporaryFolder();
  /** Appends two records. Resolves to the values of all. */
  const visit = async (release: Release, dataDir: string, beforeClosing = () => {}) => {
    await using node = await release.createNode({ id: 'n1', dataDir, listen: '127.0.0.1:0' });
    await using client = createClient({ nodes: [node.url] });
    const log = client.partition('log');
    const values: unknown[] = [];
    for await (const { value } of log.scan()) values.push(value);
    for (let i = 0; i < 2; i++) await log.append(values.push(values.length + 1));
    beforeClosing();
    return values;
  };
  await visit(earlier, closed.path);
  await visit(today, closed.path, () => copyAsCrashed(closed.path, crashed.path));
  expect(await visit(earlier, closed.path)).toEqual([1, 2, 3, 4, 5, 6]);
  expect(await visit(today, closed.path)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  await expect(visit(earlier, crashed.path)).rejects.toMatchObject({ code: 'FORMAT_UNKNOWN' });
  await visit(today, crashed.path);
  expect(await visit(earlier, crashed.path)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
});
