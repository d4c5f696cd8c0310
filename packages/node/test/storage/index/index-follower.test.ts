// When the index begins a step, with timers that never fire by themselves.
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { fakeTimersOf } from '../../../../transport/test/fake-timers.js';
import { counters, frame, groupOf } from '../../support/records.js';
import { openStore } from '../../support/test-store.js';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

const TURNS_MAX = 100_000;
/** In which a step that does not wait is long over. */
const TURNS_ENOUGH = 1000;

beforeEach(() => {
  useFakeTimers({ toFake: ['setTimeout'] });
});
afterEach(() => {
  useRealTimers();
});

/** Turns of the event loop until this is so; false where it does not come to be. */
async function comesTrue(isTrue: () => boolean, turnsMax = TURNS_MAX): Promise<boolean> {
  for (let turns = 0; turns < turnsMax; turns++) {
    if (isTrue()) return true;
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  return false;
}

test('index: few records that fill a good part of the overlay begin a step, before writes wait for room', async () => {
  using folder = temporaryFolder();
  const store = openStore(folder.path, { overlayBytesMax: 4096 });
  try {
    await store.apply([groupOf('p', [frame(1, 'v'.repeat(3000))])], []);
    expect(store.indexLagBytes).toBeGreaterThan(0);
    expect(await comesTrue(() => store.indexLagBytes === 0)).toBe(true);
  } finally {
    await store.close();
  }
});

test('index: few small records wait for more, and a store that closes does not wait for them', async () => {
  using folder = temporaryFolder();
  const store = openStore(folder.path);
  await store.apply([groupOf('p', [frame(1)])], []);
  expect(await comesTrue(() => store.indexLagBytes === 0, TURNS_ENOUGH)).toBe(false);
  // A pause that nobody ends would keep it open for good.
  await store.close();
});

test.each([
  { partitions: ['p', 'p'], begins: true },
  { partitions: ['p', 'q'], begins: false },
])(
  'index: many appends begin a step where they are of one partition ($partitions)',
  async ({ partitions, begins }) => {
    using folder = temporaryFolder();
    const store = openStore(folder.path);
    try {
      for (const [i, partition] of partitions.entries())
        await store.apply(
          [
            groupOf(
              partition,
              counters(1, 4096).map((n) => frame(4096 * i + n)),
            ),
          ],
          [],
        );
      expect(await comesTrue(() => store.indexLagBytes === 0, begins ? 10 * TURNS_MAX : TURNS_ENOUGH)).toBe(
        begins,
      );
    } finally {
      await store.close();
    }
  },
);
