// Range reads under contention: the only record of the range is overwritten between any two requests of the read.

import { MemoryStore } from '@mendlog/engine/memory-store';
import { expect, test } from 'vitest';
import { packItems } from '../../src/protocol/packed.ts';
import type { RangeRequest } from '../../src/quorum/range-reads/range-messages.ts';
import type { RangeReadResult } from '../../src/quorum/range-reads/range-read-state.ts';
import { RangeReadCoordinator } from '../../src/quorum/range-reads/read-and-repair-ranges.ts';
import { serveRangeRequest } from '../../src/quorum/range-reads/serve-range-request.ts';
import { encodeFrame, frameVersion } from '../../src/record/record.ts';
import { version } from '../support/bytes.ts';
import { everything } from '../support/listings.ts';
import { MEMORY_OPTIONS } from '../support/memory-engine.ts';

async function readHotKey(asReceived: (request: RangeRequest) => RangeRequest) {
  const store = new MemoryStore(MEMORY_OPTIONS);
  let counter = 0;
  const overwrite = () => {
    const frame = encodeFrame({ version: version(++counter), timeMs: 1, key: 'k', value: Uint8Array.of(1) });
    return store.apply([packItems('p', [frame])], []);
  };
  await overwrite();
  const nothing = () => {};
  const reads: RangeReadCoordinator = new RangeReadCoordinator(
    {
      self: 'a',
      replicaSet: () => ['a', 'b'],
      isAlive: () => true,
      isInSyncOn: () => true,
      comparesAll: () => false,
      startTimers: nothing,
      stopTimers: nothing,
      sendRepair: nothing,
      drop: nothing,
      repairs: nothing,
      // Both replicas list the same record, and have replaced it by the next request.
      sendRead: async (id, _, { question }) => {
        await (question.ask === 'listings' ? undefined : overwrite());
        reads.onResponse(id, serveRangeRequest(store, MEMORY_OPTIONS.kernel, asReceived(question)));
      },
    },
    { submit: () => expect.fail('no key is in doubt') },
  );
  const request = { partition: 'p', ranges: [everything(10)], level: 'ALL', repair: 'blocking' } as const;
  const result = await new Promise<RangeReadResult>((resolve) => reads.submit(request, resolve));
  return { result, latest: version(counter) };
}

test('contended range: the record is returned together with the listing', async () => {
  const { result, latest } = await readHotKey((request) => request);
  expect(result.ok && result.outcomes.map(({ frames }) => frames.map(frameVersion))).toEqual([[latest]]);
});

test('contended range: if the listings come without records, the read gives up', async () => {
  const { result } = await readHotKey((request) =>
    request.ask === 'listings' ? { ask: 'listings', partition: 'p', ranges: request.ranges } : request,
  );
  expect(result).toMatchObject({ ok: false, error: { code: 'READ_TIMEOUT' } });
});
