import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { expect, test } from 'vitest';
import { keyedFrame, version } from '../../../engine/src/conformance/test-records.ts';
import { CONSUMER_LEASE_MS, ConsumerLeases } from '../../src/extensions/consumers/consumer-leases.ts';
import { deadLetterKey } from '../../src/extensions/consumers/consumer-names.ts';
import { handledTo } from '../../src/extensions/consumers/handled-records.ts';
import { LeaseVotes } from '../../src/extensions/consumers/lease-votes.ts';
import { packItems, putKey } from '../../src/index.ts';
import { oracleKernel } from '../support/oracle-kernel.ts';

test('leases: a lease expires only after the coordinator has seen no renewal for its full duration', () => {
  const leases = new ConsumerLeases();
  const asks = (version: string, ...timesMs: number[]) =>
    timesMs.map((ms) => leases.hasExpired('p/c', version, ms));
  leases.renew('p/c', 0);
  expect(asks('1', 0, 2000, 2999)).toEqual([false, false, false]);
  leases.renew('p/c', 2999);
  expect(asks('1', 3000, 5000)).toEqual([false, false]);
  // A commit through another coordinator is a sign of life.
  expect(asks('2', 6000, 8000, 9000)).toEqual([false, false, true]);
  // Meanwhile the owner may have renewed elsewhere.
  expect(asks('2', 20_000)).toEqual([false]);
  expect([1, CONSUMER_LEASE_MS].map((ms) => leases.isRenewed('p/c', 2999 + ms))).toEqual([true, false]);
});

test('leases: a new coordinator waits two seconds for the owner', () => {
  const leases = new ConsumerLeases();
  expect([0, 1999, 2000].map((ms) => leases.hasExpired('p/c', '1', ms))).toEqual([false, false, true]);
});

test('dead letters: the longest names and keys give a valid key', () => {
  const names = { partition: 'p'.repeat(200), consumer: 'c'.repeat(100) };
  const key = deadLetterKey(names, { version: `${2 ** 53}-${'f'.repeat(13)}`, key: '\u{1F600}'.repeat(256) });
  expect(putKey(key).length).toBeGreaterThan(900);
});

test('handled records: the handled range ends just before a record that arrived after the cursor', async () => {
  const store = new MemoryStore({ storeId: 's', kernel: oracleKernel, tagKeyOf: () => new Uint8Array(32) });
  const arrive = (...counters: number[]) =>
    store.apply(
      [
        packItems(
          'p',
          counters.map((counter) => keyedFrame(version(counter), '', {})),
        ),
      ],
      [],
    );
  await arrive(1, 2, 4, 5);
  const place = store.arrivalEnd();
  const handled = (to: number) => handledTo(completeStore(store), { partition: 'p', place, to }).next().value;
  expect(handled(5)).toBe(5);
  await arrive(6);
  expect([handled(5), handled(6)]).toEqual([5, 5]);
  await arrive(3);
  expect([handled(1), handled(5)]).toEqual([1, 2]);
});

test('lease votes: one coordinator gets the vote for a state, until a later state is stored or the vote expires', () => {
  const votes = new LeaseVotes();
  const vote = (coordinator: string, counter: number, nowMs: number) =>
    votes.vote({ consumer: 'p/c', coordinator, counter }, nowMs);
  expect([vote('a', 7, 0), vote('b', 7, 1), vote('b', 6, 2), vote('a', 7, 3)]).toEqual([
    true,
    false,
    false,
    true,
  ]);
  expect([vote('b', 9, 10), vote('a', 7, 11), vote('a', 9, 12)]).toEqual([true, false, false]);
  // Repeating the request does not prolong the vote.
  expect([vote('b', 9, CONSUMER_LEASE_MS), vote('a', 9, 10 + CONSUMER_LEASE_MS)]).toEqual([true, true]);
});
