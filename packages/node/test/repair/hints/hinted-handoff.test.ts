// Hint replay pauses without loss while the target is overloaded. A corrupt, rejected or manually
// dropped hint does not affect the others.

import { MendlogError, readCounter } from '@mendlog/core';
import { HINT_POLICY_DEFAULT } from '@mendlog/core/repair';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { counters, frame, groupOf, hintFor } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { silentLog } from '../../../src/common/log.ts';
import { HintedHandoff, type HintedHandoffOptions } from '../../../src/repair/hints/hinted-handoff.ts';
import { copierOf } from '../../support/record-copier.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

/** Hints of a record each for n2, which seems to be alive; `give` is asked with the counters that are brought. */
async function setUp({
  hints = 1,
  valueBytes = 1,
  give = async () => {},
  rejected = [],
  ...options
}: {
  hints?: number;
  valueBytes?: number;
  give?: (counters: readonly number[]) => Promise<void>;
  /** The partitions whose records the target rejects. */
  rejected?: string[];
} & Partial<Omit<HintedHandoffOptions, 'give'>> = {}) {
  const store = completeStore(new MemoryStore({ storeId: 'in memory', kernel, tagKeyOf }));
  const write = (counter: number) => {
    const group = groupOf('p', [frame(counter, 'x'.repeat(valueBytes))]);
    return store.apply([group], [hintFor('n2', group)]);
  };
  for (const counter of counters(1, hints)) await write(counter);
  const asked: number[][] = [];
  const urgencies: boolean[] = [];
  const lost: string[] = [];
  const handoff = new HintedHandoff({
    runtime: systemRuntime,
    store,
    copier: copierOf(store),
    policy: HINT_POLICY_DEFAULT,
    log: silentLog,
    nowMs: () => Date.now(),
    requestRepair: (target, partitions) => lost.push(`${target} ${partitions.join()}`),
    onUnreadable: (target) => lost.push(target),
    peers: { self: 'n1', canStore: () => true, onAlive() {} },
    async give(_, records, { isUrgent }) {
      urgencies.push(isUrgent);
      const brought = records.map(({ frame: item }) =>
        readCounter(new DataView(item.buffer, item.byteOffset), 2),
      );
      asked.push(brought);
      await give(brought);
      return rejected;
    },
    ...options,
  });
  const attempts = () => store.hints({ limit: 100 }).map((hint) => hint.attempts);
  return { store, write, handoff, asked, lost, attempts, urgencies };
}

const refusing = (code: 'OVERLOADED' | 'CONNECTION_LOST' | 'DISK_FULL') => async () => {
  throw new MendlogError(code, `it says ${code}`);
};

describe('hinted handoff', () => {
  beforeEach(() => {
    useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
  });
  afterEach(() => {
    useRealTimers();
  });

  test.each([
    ['nothing', 1, 46],
    ['nothing', 10_000, 54],
    ['nothing', 20_000, 300],
    ['putHint', 1, 173],
    ['deleteHints', 1, 173],
  ] as const)(
    'hinted handoff: joining 300 hints loses none if %s fails (value bytes=%d)',
    async (failing, valueBytes, rows) => {
      let isUp = false;
      const peers = { self: 'n1', canStore: () => isUp, onAlive() {} };
      const { handoff, store, asked } = await setUp({ hints: 300, valueBytes, peers });
      if (failing !== 'nothing') vi.spyOn(store, failing).mockImplementationOnce(refusing('DISK_FULL'));
      for (let ticks = 0; ticks < 10; ticks++) await vi.advanceTimersByTimeAsync(500);
      expect(store.hints({ limit: 1000 })).toHaveLength(rows);
      isUp = true;
      while (store.hintTargets().length > 0) await vi.advanceTimersByTimeAsync(500);
      await handoff.close();
      expect([new Set(asked.flat()), handoff.counts.pendingFor('n2')]).toEqual([
        new Set(counters(1, 300)),
        0,
      ]);
    },
  );

  test('hinted handoff: rejected records get a repair even if deleting their hints fails', async () => {
    const { handoff, store, lost } = await setUp({ rejected: ['p'] });
    vi.spyOn(store, 'deleteHints').mockImplementationOnce(refusing('DISK_FULL'));
    await vi.advanceTimersByTimeAsync(500);
    expect(lost).toEqual(['n2 p']);
    await handoff.close();
  });

  test('hinted handoff: a lost connection uses up no attempt', async () => {
    const { handoff, asked, attempts } = await setUp({ give: refusing('CONNECTION_LOST') });
    await vi.advanceTimersByTimeAsync(5000);
    expect([asked.length, attempts()]).toEqual([10, [0]]);
    await handoff.close();
  });

  test('hinted handoff: a replay stops yielding while it does not gain on new hints', async () => {
    const { handoff, write, urgencies } = await setUp({
      async give([counter = 0]) {
        if (counter > 1) return;
        await write(2);
        handoff.counts.stored([hintFor('n2', groupOf('p', [frame(2)]))]);
      },
    });
    await vi.advanceTimersByTimeAsync(500);
    expect(urgencies).toEqual([false, true]);
    await handoff.close();
  });

  test('hinted handoff: a busy target does not count as a failed attempt, but other errors do', async () => {
    const busy = await setUp({ give: refusing('OVERLOADED') });
    await vi.advanceTimersByTimeAsync(1500);
    expect([busy.asked.length, busy.attempts()]).toEqual([3, [0]]);
    const full = await setUp({ give: refusing('DISK_FULL') });
    await vi.advanceTimersByTimeAsync(500);
    expect(full.attempts()).toEqual([1]);
    await Promise.all([busy.handoff.close(), full.handoff.close()]);
  });

  test('hinted handoff: hints stay pending until they are counted as replayed (hints=3)', async () => {
    const { handoff, store } = await setUp({ hints: 3 });
    const deleteHints = store.deleteHints.bind(store);
    const duringFlush: unknown[] = [];
    store.deleteHints = async (hints) => {
      await deleteHints(hints);
      duringFlush.push(handoff.stats());
    };
    await vi.advanceTimersByTimeAsync(500);
    expect(duringFlush).toMatchObject([{ pending: 3, replayed: 0 }]);
    expect(handoff.stats()).toMatchObject({ pending: 0, replayed: 3 });
    await handoff.close();
  });

  test('hinted handoff: a permanently rejected hint is discarded, and all others arrive (hints=20)', async () => {
    const arrived = new Set<number>();
    const { handoff, lost, store } = await setUp({
      hints: 20,
      give: async (brought) => {
        if (brought.includes(5)) throw new MendlogError('CLOCK_JUMP', 'too far ahead');
        for (const counter of brought) arrived.add(counter);
      },
    });
    await vi.advanceTimersByTimeAsync(30_000);
    expect([...arrived].sort((a, b) => a - b)).toEqual(counters(1, 20).filter((counter) => counter !== 5));
    expect([store.hints({ limit: 1 }), lost]).toEqual([[], ['n2 p']]);
    expect(handoff.stats()).toMatchObject({ pending: 0, replayed: 19, failed: 1 });
    await handoff.close();
  });

  test('hinted handoff: corrupt hints are reported once and discarded, and do not block others', async () => {
    const { log, warnings } = recordingLog();
    const { handoff, store, asked, lost } = await setUp({ hints: 3, log });
    const [first, second] = store.hints({ limit: 2 });
    if (first === undefined || second === undefined) throw new Error('there are no hints');
    await store.putHint({ ...first, groups: [], isDamaged: true });
    await store.putHint({ ...second, isDamaged: true });
    await vi.advanceTimersByTimeAsync(2000);
    expect(asked).toEqual([[3]]);
    expect(lost).toEqual(['n2', 'n2 p']);
    expect(warnings).toEqual([
      expect.stringContaining('discarded a corrupt hint'),
      expect.stringContaining('records in a hint'),
    ]);
    expect(store.hintTargets()).toEqual([]);
    await handoff.close();
  });

  test('hinted handoff: a drop during replay removes only the remaining hints, and later ones are replayed (hints=200)', async () => {
    const { promise: held, resolve: proceed } = Promise.withResolvers<void>();
    const { handoff, asked, write, store } = await setUp({ hints: 200, valueBytes: 1000, give: () => held });
    await vi.advanceTimersByTimeAsync(500);
    const replayed = asked[0]?.length ?? 0;
    expect(replayed).toBeGreaterThan(100);
    expect(replayed).toBeLessThan(200);
    expect(asked).toEqual([counters(1, replayed)]);
    const dropped = handoff.drop('n2', 1);
    proceed();
    expect(await dropped).toBe(200 - replayed);
    expect(handoff.stats()).toMatchObject({ pending: 0, replayed, dropped: 200 - replayed });
    await write(201);
    await vi.advanceTimersByTimeAsync(500);
    expect([asked.at(-1), store.hintTargets()]).toEqual([[201], []]);
    await handoff.close();
  });

  test('hinted handoff: hints for a removed node expire', async () => {
    const canStore = () => false;
    const { handoff, store } = await setUp({ hints: 100, peers: { self: 'n1', canStore, onAlive() {} } });
    await vi.advanceTimersByTimeAsync(1000);
    expect(store.hintTargets()).toEqual(['n2']);
    vi.setSystemTime(Date.now() + HINT_POLICY_DEFAULT.expiryMs);
    await vi.advanceTimersByTimeAsync(1000);
    expect([store.hintTargets(), handoff.stats().expired]).toEqual([[], 100]);
    await handoff.close();
  });
});
