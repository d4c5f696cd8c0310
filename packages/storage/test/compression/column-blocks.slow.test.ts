// When the store converts blocks from rows to columns, and how it merges them and reads those of earlier releases.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import {
  arrivedAfter,
  joined,
  keyedLineFrame,
  lineFrame,
  rangesOf,
  requestOf,
  writeLines,
} from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { expectDigestsOf, framesOf } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore, TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { readMeta } from '../../src/data-dir/meta-file.ts';
import { compressBlocks } from '../../src/engine/blocks/compress-blocks.ts';
import type { LmdbStore } from '../../src/store/lmdb-store.ts';

const WAIT = { timeout: 20_000 };
const formsOf = (store: LmdbStore) =>
  rangesOf(store, 'p').flatMap(({ blocks }) =>
    blocks.map((block) => (block.readColumns ? 'columns' : 'rows')),
  );

test('column blocks: the row format is kept only if it is much smaller', () => {
  const idAsKey = (n: number) => lineFrame(n, { value: Buffer.from(`{"${requestOf(n)}":{"a":1,"b":2}}`) });
  const blocks = [counters(1, 900).map(keyedLineFrame), counters(1, 900).map(idAsKey), [lineFrame(1)]];
  expect(
    compressBlocks(blocks.map((frames) => groupOf('p', frames))).map(({ format }) => format.encoding),
  ).toEqual([4, 2, 2]);
});

test('column blocks: a full block is searched by its columns before its checkpoint, and across it', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  await writeLines(store, 'p', 9000);
  await expect.poll(() => formsOf(store), WAIT).toEqual(['columns']);
  expect(store.storedBytes.compressed).toBe(0);
  const [block] = rangesOf(store, 'p').flatMap(({ blocks }) => blocks);
  const before = block?.readColumns?.([0, 100]);
  expect(before?.body[0]?.bytes).toHaveLength(100);
  await store.checkpoint();
  expect(block?.readColumns?.([0, 100])).toEqual(before);
});

test('column blocks: blocks of a low-volume partition are merged and keep their arrival order', async () => {
  await using opened = new TestStore({ settings: { checkpointMs: 3000 } });
  const [{ store }, frames] = [opened, counters(1, 6000).map(keyedLineFrame)];
  for (let at = 0; at < frames.length; at += 500) {
    await store.apply([groupOf('p', frames.slice(at, at + 500))], []);
    await store.checkpoint();
  }
  await expect.poll(() => formsOf(store), WAIT).toEqual(['columns']);
  await opened.crash();
  expect(joined(arrivedAfter(opened.store).map(({ frame }) => frame))).toBe(joined(frames));
  expect((await opened.store.verify()).findings).toEqual([]);
});

function unpack(fixture: string, cwd: string): void {
  const archive = fileURLToPath(new URL(`../fixtures/${fixture}.tar.gz`, import.meta.url));
  execFileSync('tar', ['-xzf', archive], { cwd });
}

// Both stores have the first 3,000 lines. The row blocks have their timeouts in a separate stream.
test.for([{ fixture: 'row-blocks' }, { fixture: 'column-blocks' }])(
  'column blocks: stored $fixture are readable, and are converted to the current column format',
  async ({ fixture }) => {
    using folder = temporaryFolder();
    unpack(fixture, folder.path);
    const store = openStore(folder.path, { settings: { checkpointMs: 100 } });
    await using _ = { [Symbol.asyncDispose]: () => store.close() };
    const frames = counters(1, 3000).map(keyedLineFrame);
    expect([formsOf(store), joined(framesOf(store, 'p'))]).toEqual([[], joined(frames)]);
    await store.ready();
    expect(readMeta(folder.path).format).toBe(15);
    await expect.poll(() => formsOf(store), WAIT).toEqual(['columns']);
    expectDigestsOf(store, 'p', frames);
    expect((await store.verify()).findings).toEqual([]);
  },
);

test('column blocks: with compression off, a scrub leaves the blocks of an earlier release compressed', async () => {
  using folder = temporaryFolder();
  unpack('column-blocks', folder.path);
  const store = openStore(folder.path, { compresses: false });
  await using _ = { [Symbol.asyncDispose]: () => store.close() };
  const before = { ...store.storedBytes };
  expect((await store.verify()).findings).toEqual([]);
  await store.checkpoint();
  expect(store.storedBytes).toEqual(before);
});
