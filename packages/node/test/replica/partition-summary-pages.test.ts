// Paging through the root digests of a store: each partition that existed at the first page is listed once, in order
// of name.
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { frame, groupOf } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { RootPages } from '../../src/replica/partition-summary-pages.ts';

test('root pages: list partitions by name after a cursor, with their current root digests', () => {
  const store = new MemoryStore({ storeId: 'here', kernel, tagKeyOf });
  for (const name of ['c', 'a', 'd', 'b']) store.applyNow([groupOf(name, [frame(1)])], []);
  const pages = new RootPages(completeStore(store));
  const names = (after: string, limit: number) => pages.page(after, limit).map(({ partition }) => partition);
  expect(names('b', 1)).toEqual(['c']);
  expect(names('', 3)).toEqual(['a', 'b', 'c']);
  store.applyNow([groupOf('d', [frame(2)]), groupOf('aa', [frame(1)])], []);
  expect(names('c', 3)).toEqual(['d']);
  expect(pages.page('c', 1)[0]?.root).toEqual(store.summary('d')?.root);
  expect(names('d', 3)).toEqual([]);
  expect(names('', 9)).toEqual(['a', 'aa', 'b', 'c', 'd']);
});
