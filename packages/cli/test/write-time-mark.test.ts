// The output of `mendlog query` marks rows whose time is the write time, because the line has no timestamp. It does
// so only on a terminal.
import { afterEach, expect, test, vi } from 'vitest';
import { RowLines } from '../src/search/row-lines.ts';
import { OutputLines } from '../src/terminal/output-lines.ts';

const { isTTY } = process.stdout;

afterEach(() => {
  process.stdout.isTTY = isTTY;
  vi.restoreAllMocks();
});

test.each([true, false])('query: only a terminal marks a write time (isTTY=%s)', async (isTerminal) => {
  process.stdout.isTTY = isTerminal;
  const add = vi.spyOn(OutputLines.prototype, 'add').mockResolvedValue(undefined);
  const lines = new RowLines(
    { columns: undefined, extracted: [], removed: [], hasContext: false },
    new AbortController().signal,
  );
  await lines.print([{ _time: 'first', _time_fallback: 'missing' }, { _time: 'second' }]);
  expect(add.mock.calls.join().match(/\w+ \(written\)/g)).toEqual(isTerminal ? ['first (written)'] : null);
});
