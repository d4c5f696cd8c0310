// The buffer for a server's own log lines, against a fake output that accepts a given number of bytes and then fails.
import { expect, test } from 'vitest';
import { BUFFER_BYTES_MAX, LineBuffer, type LineKind } from '../src/server/line-buffer.ts';

const LINE_BYTES = 64 * 1024;
const LINES_MAX = BUFFER_BYTES_MAX / LINE_BYTES;

function bufferFailingWith(code: string) {
  const output = { text: '', freeBytes: 0 };
  const buffer = new LineBuffer({
    write(bytes) {
      const taken = bytes.subarray(0, output.freeBytes);
      if (taken.length === 0) throw Object.assign(new Error(code), { code });
      output.freeBytes -= taken.length;
      output.text += Buffer.from(taken).toString();
      return taken.length;
    },
    noticeOf: ({ audit, other }) => `dropped ${audit} ${other}\n`,
  });
  const add = (kind: LineKind, n: number) =>
    buffer.add(kind, Buffer.from(`${`${kind}${n}`.padEnd(LINE_BYTES - 1)}\n`));
  const resume = (): string[] => {
    output.freeBytes = Number.POSITIVE_INFINITY;
    expect(buffer.flush()).toBe(true);
    return output.text
      .trimEnd()
      .split('\n')
      .map((line) => line.trimEnd());
  };
  return { output, buffer, add, resume };
}

test.each(['EAGAIN', 'ENOSPC'])(
  'log: the newest lines of each kind wait, whole and in order (%s)',
  (code) => {
    const { output, buffer, add, resume } = bufferFailingWith(code);
    output.freeBytes = 3;
    expect(add('other', 0)).toBe(false);
    for (let n = 1; n <= LINES_MAX + 2; n++) add('audit', n);
    for (let n = 1; n <= LINES_MAX + 5; n++) add('other', n);
    add('audit', LINES_MAX + 3);
    expect(buffer.dropped).toEqual({ audit: 3, other: 5 });
    const names = (kind: LineKind, first: number, length: number) =>
      Array.from({ length }, (_, i) => `${kind}${first + i}`);
    expect(resume()).toEqual([
      'other0',
      'dropped 3 5',
      ...names('audit', 4, LINES_MAX - 1),
      ...names('other', 6, LINES_MAX),
      `audit${LINES_MAX + 3}`,
    ]);
  },
);

test('log: lines for a closed pipe are dropped at once, and reported if it gets a new reader', () => {
  const { buffer, add, resume } = bufferFailingWith('EPIPE');
  expect([add('other', 1), add('audit', 2)]).toEqual([true, true]);
  expect(buffer.dropped).toEqual({ audit: 1, other: 1 });
  expect(resume()).toEqual(['dropped 1 1']);
});
