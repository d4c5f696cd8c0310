/** Retries of trimmed appends: the store remembers the claims on their keys. */
import { type AppendClaim, appendKey, type KeyState, packAppendClaims, TAG_BYTES } from '@mendlog/core';
import { expectEqual, expectFields, expectRejects } from './expect.ts';
import { type OpenedStore, storeCase } from './opened-store.ts';
import { UNBOUNDED } from './store-digests.ts';
import type { StoreCase } from './store-engine.ts';
import { frame, keyedFrame, version } from './test-records.ts';

/** An append ID that sorts by `last`. */
const idOf = (last: number) => new Uint8Array(16).fill(last, 15);
const append = (counter: number, id: Uint8Array, attempt = 0) =>
  keyedFrame(version(counter), `v${counter}`, { append: { id, attempt } });
const trimmed = (counter: number, attempt = 0): KeyState => ({
  attempt,
  version: version(counter),
  tag: new Uint8Array(TAG_BYTES),
});

function expectStates(opened: OpenedStore, ids: readonly Uint8Array[], states: readonly KeyState[]): void {
  const reported = opened.store.keyStates('orders', ids.map(appendKey)).map((state) => {
    if (typeof state === 'string') return state;
    const { attempt, version: held, tag } = state;
    return { attempt, version: held, tag };
  });
  expectEqual(reported, states, `states of ${ids.length} append keys`);
}

export const TRIMMED_APPEND_CASES: readonly StoreCase[] = [
  storeCase('store: a trimmed append is reported with its former version', async (opened) => {
    const [first, retried, kept, never] = [idOf(1), idOf(2), idOf(3), idOf(4)];
    const ids = [first, retried, kept, never];
    await opened.apply('orders', [append(3, first), append(5, retried, 2), append(8, kept)]);
    const held: KeyState = {
      attempt: 0,
      version: version(8),
      tag: opened.tagOf('orders', append(8, kept)),
    };
    await opened.store.trim('orders', 5);
    await opened.inEachState(() => {
      expectStates(opened, ids, [trimmed(3), trimmed(5, 2), held, 'absent']);
      expectEqual(
        opened.store.readKeys('orders', ids.map(appendKey), UNBOUNDED),
        [append(8, kept)],
        'records',
      );
      opened.expectRecords('orders', [append(8, kept)]);
    });
  }),

  storeCase('store: an earlier attempt stays superseded after a later one is trimmed', async (opened) => {
    const id = idOf(9);
    const early = append(9, id, 0);
    await opened.apply('orders', [append(5, id, 1), frame(10)]);
    await opened.store.trim('orders', 5);
    await opened.inEachState(async () => {
      expectFields(await opened.apply('orders', [early]), { added: 0, trimmed: [] }, 'result');
      opened.expectRecords('orders', [frame(10)]);
      expectStates(opened, [id], [trimmed(5, 1)]);
    });
    // A new, higher attempt is accepted: its writer established that nothing was consumed.
    const later = append(11, id, 2);
    expectEqual((await opened.apply('orders', [early, later])).added, 1, 'records added');
    await opened.expectKept('orders', [frame(10), later]);
    await opened.store.trim('orders', 11);
    await opened.inEachState(() => expectStates(opened, [id], [trimmed(11, 2)]));
  }),

  storeCase('store: retriedAppends lists the trimmed appends that were retries', async (opened) => {
    const [first, second, third, last] = [idOf(1), idOf(2), idOf(3), idOf(4)];
    await opened.apply('orders', [append(3, third, 1), append(4, first), append(5, second, 2)]);
    await opened.apply('orders', [append(8, last, 3), frame(9)]);
    const expectListed = (claims: readonly AppendClaim[]) => {
      const packed = packAppendClaims(claims);
      expectEqual(opened.store.retriedAppends('orders'), packed, 'retried appends');
      const retried = claims.length === 0 ? packed : opened.tagOf('orders', packed);
      expectFields(opened.store.summary('orders'), { retried }, 'summary');
    };
    await opened.inEachState(() => expectListed([]));
    const claims = [
      { id: second, attempt: 2, version: version(5) },
      { id: third, attempt: 1, version: version(3) },
    ];
    await opened.store.trim('orders', 5);
    await opened.store.cleaned();
    await opened.inEachState(() => expectListed(claims));
    await opened.store.trim('orders', 8);
    await opened.store.cleaned();
    await opened.inEachState(() => expectListed([...claims, { id: last, attempt: 3, version: version(8) }]));
    expectEqual(opened.store.retriedAppends('unknown'), new Uint8Array(0), 'those of an unknown partition');
  }),

  storeCase('store: adopting trimmed retries from a peer removes earlier attempts', async (opened) => {
    const [id, other, high] = [idOf(1), idOf(2), idOf(200)];
    const early = [append(9, id), append(12, high)];
    await opened.apply('orders', [append(8, other, 1), early[0] as Uint8Array, frame(10)]);
    const reported = packAppendClaims([
      { id, attempt: 1, version: version(5) },
      { id: high, attempt: 2, version: version(6) },
      // A claim above the watermark is not adopted, because the peer may be wrong.
      { id: other, attempt: 2, version: version(11) },
    ]);
    await opened.store.trim('orders', 6, reported);
    const kept = [append(8, other, 1), frame(10)];
    await opened.inEachState(async () => {
      expectFields(await opened.apply('orders', early), { added: 0, trimmed: [], purged: [] }, 'result');
      opened.expectRecords('orders', kept);
      expectStates(opened, [id, high], [trimmed(5, 1), trimmed(6, 2)]);
    });
    // A peer's retried appends are adopted even if the watermark does not rise.
    const later = packAppendClaims([{ id: other, attempt: 3, version: version(2) }]);
    await opened.store.trim('orders', 1, later);
    await opened.expectKept('orders', [frame(10)]);
    const nothing = opened.store.trim('orders', 6, new Uint8Array(5));
    await expectRejects(nothing, 'MALFORMED', 'a trim with invalid claims');
  }),
];
