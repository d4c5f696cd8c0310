import { afterEach, expect, test, vi } from 'vitest';
import { printRows, Table } from '../src/terminal/table.ts';

const { isTTY } = process.stdout;

afterEach(() => {
  process.stdout.isTTY = isTTY;
  vi.restoreAllMocks();
});

test('table: columns only widen from batch to batch, and numbers align to the right', () => {
  const table = new Table();
  expect(
    table.lines([
      ['n', 'path'],
      [100, '/cart'],
    ]),
  ).toEqual(['  n  path', '100  /cart']);
  expect(table.lines([['', '/']])).toEqual(['     /']);
  expect(table.lines([[12_345, '/']])).toEqual(['12345  /']);
});

test('table: long cells are cut after escaping, except in the last column', () => {
  expect(new Table(5).lines([['a\tbcd', 'a\tbcd']])).toEqual(['a\\tb…  a\\tbcd']);
});

test.each([
  [true, 'NODE  HINTS  LAG\nn\\t1      7  0.12345\nn2       12\n'],
  [false, 'n\\t1\t7\t0.12345\nn2\t12\t\n'],
])('table: rows are aligned on a terminal, and tab-separated in a pipe (terminal=%s)', (isTerminal, text) => {
  process.stdout.isTTY = isTerminal;
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const rows = [
    { node: 'n\t1', hints: 7, lag: 0.12345 },
    { node: 'n2', hints: 12 },
  ];
  printRows(rows, { node: (row) => row.node, hints: (row) => row.hints, lag: (row) => row.lag }, {});
  expect(write.mock.calls).toEqual([[text]]);
});
