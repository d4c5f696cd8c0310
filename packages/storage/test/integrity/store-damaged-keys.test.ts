import { appendKey, putKey, type RecordKey } from '@mendlog/core';
import { frameOf, groupOf } from '@mendlog/test-support/records';
import { spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { framesOf, hex, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

/** The key's offset in a frame: after the header and the key length or attempt number. */
const LAST_KEY_BYTE_AT = { put: 26 + 2 + 4, append: 26 + 1 + 15 };

const id = (last: number) => Uint8Array.from({ length: 16 }, (_, i) => (i === 15 ? last : 0));
const kinds = {
  put: {
    own: { keyed: { key: 'user1' }, key: putKey('user1') },
    // What one bit makes of it.
    other: { keyed: { key: 'userq' }, key: putKey('userq') },
  },
  append: {
    own: { keyed: { append: { id: id(1), attempt: 0 } }, key: appendKey(id(1)) },
    other: { keyed: { append: { id: id(0x41), attempt: 0 } }, key: appendKey(id(0x41)) },
  },
} as const;

async function spoilAndLoseTheIndex(opened: TestStore, bytes: Uint8Array, at: number): Promise<void> {
  await opened.reopen(() => {
    spoilFrame(opened.dataDir, bytes, at);
    spoilIndex(opened.dataDir);
  });
}

test.each(['put', 'append'] as const)(
  'damaged keys: a repaired record is indexed under its real key, not the corrupted one (%s)',
  async (kind) => {
    await using opened = new TestStore();
    const { own, other } = kinds[kind];
    const first = frameOf(1, 'the value of one', own.keyed);
    await opened.store.apply([groupOf('p', [first])], []);
    await opened.store.cleaned();
    await spoilAndLoseTheIndex(opened, first, LAST_KEY_BYTE_AT[kind]);
    const held = (key: RecordKey) => opened.store.readKeys('p', [key], UNBOUNDED).map(hex);
    expect(held(other.key)).toEqual([]);

    await opened.store.apply([groupOf('p', [first])], [], 'repair');
    expect([held(own.key), held(other.key)]).toEqual([[hex(first)], []]);
    await opened.store.cleaned();
    expect([held(own.key), held(other.key)]).toEqual([[hex(first)], []]);

    const second = frameOf(2, 'the value of another', other.keyed);
    await opened.store.apply([groupOf('p', [second])], []);
    await opened.store.cleaned();
    expect([held(own.key), held(other.key)]).toEqual([[hex(first)], [hex(second)]]);
    expect(framesOf(opened.store, 'p').map(hex)).toEqual([first, second].map(hex));
    expect((await opened.store.verify()).findings).toEqual([]);
  },
);
