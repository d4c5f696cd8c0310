import { expect, test } from 'vitest';
import type { Database } from '../../src/engine/ports/database.ts';
import { BYTES_FORMAT, TEXT_KEYS } from '../../src/engine/tables/row-format.ts';
import { Rows } from '../../src/engine/tables/rows.ts';
import { TABLES } from '../../src/engine/tables/schema.ts';
import { Tables } from '../../src/engine/tables/tables.ts';

/** Returns the rows of a database that lists these keys, in this order. */
function rowsOver(stored: string[]) {
  const database = { keys: () => stored.map((key) => TEXT_KEYS.encode(1, key)) } as unknown as Database;
  const tables = new Tables({ database, cacheBytes: 0, onCorrupt() {} });
  return new Rows(tables, { table: TABLES.puts, keys: TEXT_KEYS, values: BYTES_FORMAT }, 1);
}

test('rows: the keys of a range are listed without reading the keys after it', () => {
  const later = Array.from({ length: 1000 }, (_, i) => `b${1000 + i}`);
  const rows = rowsOver(['a1', 'a2', ...later]);
  for (const key of ['a3', ...later]) rows.set(key, new Uint8Array(0));
  rows.delete('a2');
  let read = 0;
  const keys = rows.keys('a', 1000, 1, (key) => ++read > 0 && key.startsWith('a'));
  expect(keys).toEqual(['a1', 'a3']);
  expect(read).toBeLessThan(10);
});

test('rows: a corrupt key does not end a range early', () => {
  const rows = rowsOver(['a1', 'q2', 'a3', 'q4', 'a5', 'b1']);
  expect(rows.keys('a', 10, 1, (key) => key.startsWith('a'))).toEqual(['a1', 'a3', 'a5']);
});
