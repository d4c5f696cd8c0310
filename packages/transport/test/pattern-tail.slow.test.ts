import { expect, test } from 'vitest';
import { systemRuntime } from '../src/system-runtime.ts';
import { AT_END, AT_START, type Cursor, patternPages, type TailSource } from '../src/tail/index.ts';

const CURSORS_MAX = 200_000;

test('pattern tail: beyond its limit of cursors, the partition that was idle longest is read from the start again', async () => {
  const names = Array.from({ length: CURSORS_MAX + 1 }, (_, i) => `chat.${i}`);
  const reports = (partitions: string[], head: number) => ({
    changes: partitions.map((partition) => ({ partition, head, trimmedTo: 0, state: `${head}` })),
    completeMs: 1,
  });
  const starts: [string, number][] = [];
  const [readOnce, stop] = [Promise.withResolvers<void>(), new AbortController()];
  const source: TailSource = {
    runtime: systemRuntime,
    async *changes() {
      yield reports(names, 1);
      await readOnce.promise;
      yield reports(['chat.200000', 'chat.0'], 2);
      await new Promise((resolve) => stop.signal.addEventListener('abort', resolve));
    },
    async *follow({ partition, cursor: from }) {
      const cursor: Cursor = { counter: 1, places: [] };
      starts.push([partition, from.counter]);
      yield { packed: new Uint8Array(0), records: 0, cursor, head: 1, isCaughtUp: true, state: '1' };
    },
  };
  const settings = { from: AT_START, signal: stop.signal, onGap() {}, onLost() {} };
  let pages = 0;
  for await (const { partition } of patternPages(source, ['chat.*'], settings)) {
    if (partition !== undefined && ++pages === names.length) setImmediate(readOnce.resolve);
    if (pages === names.length + 2) break;
  }
  stop.abort();
  expect(starts.slice(names.length)).toEqual([
    ['chat.200000', 1],
    ['chat.0', AT_END.counter],
  ]);
});
