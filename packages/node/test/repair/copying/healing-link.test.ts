// Copying records between two stores over a simulated link with limited bandwidth and connection resets, in virtual
// time.
import { MendlogError } from '@mendlog/core';
import { bytesOfGroups, partitionFrames, replicaSummary } from '@mendlog/core/repair';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { PeerConnection } from '../../../src/peers/peer-heartbeats.ts';
import type { Offer } from '../../../src/protocol/peer-calls/repair-calls.ts';
import { serveRange, streamRanges } from '../../../src/repair/anti-entropy/range-streaming.ts';
import { copierOf, fakedRuntime as runtime } from '../../support/record-copier.ts';

const RECORDS = 4096;
const GROUP = groupOf(
  'p',
  counters(1, RECORDS).map((counter) => frame(counter, 'x'.repeat(500))),
);

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

function setUp({ bytesPerMs = 100_000, resetMs = Number.POSITIVE_INFINITY } = {}) {
  const source = new MemoryStore({ storeId: 'source', kernel, tagKeyOf });
  const store = new MemoryStore({ storeId: 'target', kernel, tagKeyOf });
  source.applyNow([GROUP], []);
  const receiver = copierOf(completeStore(store), runtime);
  const { intake } = receiver;
  const arrived = { bytes: 0 };
  const carry = async (bytes: number) => {
    const untilResetMs = resetMs - (runtime.now() % resetMs);
    await runtime.pause(Math.min(untilResetMs, bytes / bytesPerMs));
    if (bytes / bytesPerMs > untilResetMs) throw new MendlogError('CONNECTION_LOST', 'reset');
    arrived.bytes += bytes;
  };
  const calls = {
    offer: { mutate: async (offer: Offer) => intake.offered(offer) },
    sides: { query: async () => ({ sides: [replicaSummary(completeStore(source), 'p')] }) },
    rows: {
      query: async ({ level, ranges }: { level: number; ranges: [] }) => ({
        rows: source.rows('p', level, ranges),
      }),
    },
    stretch: {
      async query(request: Parameters<typeof serveRange>[1]) {
        const page = serveRange(completeStore(source), request);
        await carry(page.packed.length);
        return page;
      },
    },
  };
  const peer: PeerConnection = { call: Object.create({ peer: calls }) };
  const sender = (transmit = carry) => {
    const link = copierOf(completeStore(source), runtime).linkTo('target');
    return () =>
      link.push(partitionFrames([GROUP]), {
        peer,
        async send(groups, reservation) {
          await transmit(bytesOfGroups(groups));
          await intake.store(groups, {});
          intake.release(reservation);
        },
      });
  };
  const purges = { raise: async () => 0 };
  const stream = () =>
    streamRanges(
      {
        runtime,
        kernel,
        store: completeStore(store),
        peer,
        purges,
        link: receiver.linkTo('source'),
        onProgress() {},
      },
      'p',
    );
  return {
    store,
    intake,
    sender,
    stream,
    held: () => store.summary('p')?.records ?? 0,
    copies: () => arrived.bytes / GROUP.bytes.length,
  };
}

async function retried(copy: () => Promise<void>): Promise<void> {
  await copy().catch(() => retried(copy));
}

test('copying: two senders and a stream together send each record once', async () => {
  const { sender, stream, held, copies } = setUp({ bytesPerMs: 1000 });
  await Promise.all([sender()(), stream(), sender()(), vi.advanceTimersByTimeAsync(20_000)]);
  expect(held()).toBe(RECORDS);
  expect(copies()).toBeLessThan(1.02);
});

test.each([700, 3000])(
  'copying: a push of 2 MiB at 1 Mbit/s keeps its progress (reset every %i ms)',
  async (resetMs) => {
    const { sender, held, copies } = setUp({ bytesPerMs: 125, resetMs });
    void retried(sender());
    await vi.advanceTimersByTimeAsync(90_000);
    expect([held(), copies()]).toEqual([RECORDS, 1]);
  },
);

test('copying: a stream that is cut off resumes behind what it has stored', async () => {
  const { stream, held, copies } = setUp({ bytesPerMs: 125, resetMs: 3000 });
  void retried(stream);
  await vi.advanceTimersByTimeAsync(90_000);
  // From there on, a session takes over.
  expect(held()).toBeGreaterThan(RECORDS - 1000);
  expect(copies()).toBeLessThan((1.02 * held()) / RECORDS);
});

test('copying: the reservation of a hung sender expires', async () => {
  const { sender, held } = setUp();
  void sender(() => new Promise(() => {}))();
  void sender()();
  await vi.advanceTimersByTimeAsync(4000);
  expect(held()).toBe(0);
  await vi.advanceTimersByTimeAsync(2000);
  expect(held()).toBe(RECORDS);
});

test('copying: the rate limit holds for all transfers together, and can be lifted while they run', async () => {
  const { sender, stream, intake, held, copies } = setUp();
  intake.rate.set(GROUP.bytes.length / 20, 1);
  const all = Promise.all([sender()(), sender()(), stream()]);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(copies()).toBeCloseTo(0.5, 1);
  intake.rate.set(null, 2);
  await Promise.all([all, vi.advanceTimersByTimeAsync(1000)]);
  expect(held()).toBe(RECORDS);
});

test('copying: a page is stored whole on an idle node, and otherwise in slices that outpace the writes', async () => {
  const slicesOf = async (writtenBytes: number | undefined, isUrgent = false) => {
    const { store, intake } = setUp();
    const sizes: number[] = [];
    const call = () => writtenBytes !== undefined && intake.pacer.noteCall(writtenBytes);
    store.apply = async (groups) => {
      call();
      sizes.push(bytesOfGroups(groups));
      return store.applyNow(groups, []);
    };
    call();
    const [{ added }] = await Promise.all([
      intake.store([GROUP], { isUrgent }),
      vi.advanceTimersByTimeAsync(1000),
    ]);
    expect(added).toBe(RECORDS);
    return sizes;
  };
  expect(await slicesOf(undefined)).toHaveLength(1);
  expect(await slicesOf(0, true)).toHaveLength(1);
  expect(Math.max(...(await slicesOf(0)))).toBeLessThan(40_000);
  expect((await slicesOf(200_000))[1]).toBeGreaterThan(200_000);
});
