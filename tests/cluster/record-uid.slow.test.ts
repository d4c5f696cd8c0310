// An append that a retry has given a second version reaches every kind of reader with the same uid.
import { createClient as createBrowserClient } from '@mendlog/browser';
import { draftsOfAttempt, encodeDrafts, newAppendDraft } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemRuntime } from '../../packages/transport/src/system-runtime.ts';

test('uid: both versions of an append have the same, and an equal value has another', async () => {
  await using cluster = await BareCluster.start(3);
  const partition = cluster.client('n1').partition('p');
  const browser = createBrowserClient({ url: cluster.urlOf('n2') });
  const stop = new AbortController();
  onTestFinished(() => browser.close());
  const drafts = [newAppendDraft(systemRuntime, 'p', Buffer.from('"same"'))];
  const send = (attempt: number) => {
    const packed = encodeDrafts([{ partition: 'p', drafts: draftsOfAttempt(drafts, attempt), floor: 0 }]);
    return cluster.ask('n1', ({ batches }) => batches.write.mutate({ packed, consistency: 'ALL' }));
  };
  await send(0);

  type Seen = { version: string; uid?: string | undefined }[];
  const [tailed, relayed, consumed]: [Seen, Seen, Seen] = [[], [], []];
  const options = { from: 'start', signal: stop.signal } as const;
  const collect = async (records: AsyncIterable<Seen[number]> | Iterable<Seen[number]>, into: Seen) => {
    for await (const { version, uid } of records) into.push({ version, uid });
  };
  const readers = Promise.allSettled([
    collect(partition.tail(options), tailed),
    collect(browser.partition('p').tail(options), relayed),
    partition.consume('c', (records) => collect(records, consumed), options),
  ]);
  const allHave = (length: number) =>
    vi.waitFor(
      () => [tailed, relayed, consumed].forEach((seen) => void expect(seen).toHaveLength(length)),
      20_000,
    );
  await allHave(1);
  await send(2);
  await partition.append('same');
  await allHave(3);
  stop.abort();
  await readers;

  expect(new Set(tailed.map(({ version }) => version)).size).toBe(3);
  expect(tailed[0]?.uid).toMatch(/^[0-9a-f]{32}$/);
  expect(tailed.map(({ uid }) => uid === tailed[0]?.uid)).toEqual([true, true, false]);
  expect([relayed, consumed]).toEqual([tailed, tailed]);
});
