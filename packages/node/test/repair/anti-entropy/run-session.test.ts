// runSession(), which performs the I/O of an anti-entropy session, against peers that omit or duplicate records.

import { encodePacked, itemsOf, packItems, unpackRecordItems } from '@mendlog/core';
import { replicaSummary, serveItems } from '@mendlog/core/repair';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { framesOf, hex } from '@mendlog/test-support/store-digests';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { runSession } from '../../../src/repair/anti-entropy/run-session.ts';
import type { RepairPeers } from '../../../src/repair/anti-entropy/session-peers.ts';
import { copierOf } from '../../support/record-copier.ts';

const RECORDS = 2000;
/** In eight segments. */
const ALL = counters(1, RECORDS).map((counter) => frame(counter));

interface Items {
  readonly frames: readonly Uint8Array[];
  readonly answered: number;
  readonly vanished: number;
}

/** What gives items otherwise than its store does. */
function sidesWith(change: (items: Items) => Items): { sides: RepairPeers; here: MemoryStore } {
  const [here, there] = ['here', 'there'].map((storeId) => new MemoryStore({ storeId, kernel, tagKeyOf }));
  if (here === undefined || there === undefined) throw new Error('there are two');
  there.applyNow([groupOf('p', ALL)], []);
  const peer = {
    root: { query: async () => replicaSummary(there, 'p') },
    rows: {
      query: async ({ level, ranges }: { level: number; ranges: Parameters<MemoryStore['rows']>[2] }) => ({
        rows: there.rows('p', level, ranges),
      }),
    },
    symbols: { query: async () => ({ answer: undefined }) },
    list: {
      query: async ({ ranges }: { ranges: { range: Parameters<MemoryStore['list']>[1] }[] }) => ({
        listings: ranges.map(({ range }) => there.list('p', range)),
      }),
    },
    items: {
      query: async ({ items }: { items: Uint8Array }) => {
        const { frames, ...rest } = change(serveItems(there, 'p', unpackRecordItems(items)));
        return { packed: encodePacked([packItems('p', frames)]), ...rest };
      },
    },
  };
  // Of a connection the session calls nothing else here.
  const sides = {
    store: completeStore(here),
    kernel,
    link: copierOf(completeStore(here)).linkTo('there'),
    onProgress() {},
    peer: { call: { peer } },
  } as unknown as RepairPeers;
  return { sides, here };
}

const counterOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset).getUint32(6);

test('session: records after one that the peer cannot read are still transferred', async () => {
  const without = (items: Items): Items => ({
    ...items,
    frames: items.frames.filter((bytes) => counterOf(bytes) !== 3),
  });
  const { sides, here } = sidesWith(without);
  await expect(runSession(sides, 'p')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(framesOf(here, 'p').map(hex)).toEqual(ALL.filter((_, i) => i !== 2).map(hex));
});

test('session: a duplicate record does not hide a missing one', async () => {
  const twice = (items: Items): Items => ({
    ...items,
    frames: items.frames.map((bytes) => (counterOf(bytes) === 3 ? frame(2) : bytes)),
  });
  const { sides } = sidesWith(twice);
  await expect(runSession(sides, 'p')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test('session: all records are transferred from a healthy peer', async () => {
  const { sides, here } = sidesWith((items) => items);
  expect(await runSession(sides, 'p')).toMatchObject({ equal: true, isCaughtUp: true });
  expect([...itemsOf(groupOf('p', framesOf(here, 'p')))]).toHaveLength(RECORDS);
});
