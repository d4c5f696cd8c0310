import { writeLines } from '@mendlog/test-support/log-lines';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test, vi } from 'vitest';
import { Table } from '../../src/lmdb/table.ts';

test('store: an intact file that LMDB misreads is refused, and not treated as corrupt', async () => {
  await using opened = new TestStore();
  await writeLines(opened.store, 'p', 3);
  const misread = () => void vi.spyOn(Table.prototype, 'getBinaryFast').mockReturnValue(undefined);
  await expect(opened.reopen(misread).finally(() => vi.restoreAllMocks())).rejects.toMatchObject({
    code: 'BAD_CONFIG',
  });
  await opened.reopen();
  expect(opened.store.summary('p')?.records).toBe(3);
});
