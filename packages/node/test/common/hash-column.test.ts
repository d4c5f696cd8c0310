import { expect, test } from 'vitest';
import { HashColumn } from '../../src/common/hash-column.ts';

test('hash column: finds the rows that remain, wherever in their chain others were deleted', () => {
  const hashes = [7, 2 ** 32 + 7, 2 ** 52 + 7, 0];
  for (const gone of hashes.keys()) {
    const column = new HashColumn();
    for (const [row, hash] of hashes.entries()) column.add(row, hash);
    column.delete(gone);
    expect(hashes.map((hash) => column.find(hash))).toEqual(
      hashes.map((_, row) => (row === gone ? undefined : row)),
    );
    column.add(gone, 2 ** 40 + 7);
    expect(column.find(2 ** 40 + 7)).toBe(gone);
  }
});

test('hash column: a hash of two rows stays until both are deleted', () => {
  const column = new HashColumn();
  for (const row of [0, 1]) column.add(row, 5);
  column.delete(1);
  expect(column.find(5)).toBe(0);
  column.delete(0);
  expect(column.find(5)).toBeUndefined();
});
