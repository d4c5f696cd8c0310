// A node that lost its disk never reports an acknowledged record as absent. It reports that it is recovering,
// catches up by itself and becomes in sync again.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { decodeFrame, encodeDraft, packItems, putKey, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import type { KeyOutcome, Level, WriteOrder, WriteOutcome } from '@mendlog/core/quorum';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { restoreBackup } from '@mendlog/transfer/offline';
import { describe, expect, test } from 'vitest';

const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };

interface Put {
  readonly level?: Level;
  readonly order?: WriteOrder;
  readonly partition?: string;
}

async function put(
  cluster: BareCluster,
  id: string,
  value: string,
  options: Put = {},
): Promise<WriteOutcome> {
  const { level = 'QUORUM', order, partition = 'settings' } = options;
  const group = packItems(partition, [encodeDraft({ key: 'k', value: Buffer.from(value) })]);
  const [outcome] = await cluster.node(id).service.write([group], { level, order });
  if (outcome === undefined) throw new Error('no outcome');
  return outcome;
}

async function get(cluster: BareCluster, id: string, partition = 'settings'): Promise<string | undefined> {
  const [outcome] = await cluster.node(id).service.readKeys([{ partition, key: putKey('k') }], 'QUORUM');
  return textOf(outcome);
}

/** The value, or the code of the error. */
function textOf(outcome: KeyOutcome | undefined): string | undefined {
  if (outcome?.ok !== true) return outcome?.error.code;
  return outcome.frame && Buffer.from(decodeFrame(outcome.frame).value).toString();
}

async function withoutVote(cluster: BareCluster, seenBy: string, id: string) {
  const { nodes } = await cluster.node(seenBy).service.health();
  return nodes.find((node) => node.id === id)?.withoutVote;
}

async function untilVotes(cluster: BareCluster, id: string): Promise<void> {
  await soon(
    `${id} to vote`,
    () => cluster.metric(id, 'mendlog_store_votes'),
    (votes) => votes === 1,
  );
}

describe('replica recovery', () => {
  test.each(['wiped', 'restored from a backup'])(
    'replica recovery: a store that was %s loses no acknowledged write, and rejoins quorums after catching up (n=3)',
    async (what) => {
      using folder = temporaryFolder();
      await using cluster = await BareCluster.start(3);
      expect(await put(cluster, 'n1', 'old')).toMatchObject({ ok: true });
      const backup = join(folder.path, 'backup');
      await cluster.node('n2').backup(backup);
      await cluster.stop('n3');
      // On n1 and n2 alone.
      expect(await put(cluster, 'n1', 'new')).toMatchObject({ ok: true });
      await cluster.stop('n2');
      await cluster.stop('n1');
      rmSync(cluster.dataDirOf('n2'), { recursive: true });
      if (what !== 'wiped') await restoreBackup({ from: backup, to: cluster.dataDirOf('n2') });
      await Promise.all(['n2', 'n3'].map((id) => cluster.start(id)));
      await soon(
        'n2 to wait for n1 alone',
        () => withoutVote(cluster, 'n3', 'n2'),
        (without) => without?.waitsFor.join() === 'n1',
      );
      for (const id of ['n2', 'n3']) {
        const [outcome] = await cluster
          .node(id)
          .service.readKeys([{ partition: 'settings', key: putKey('k') }], 'QUORUM');
        expect(outcome).toMatchObject({
          ok: false,
          error: {
            code: 'UNAVAILABLE',
            details: { missing: expect.arrayContaining(['n1', 'n2']), withoutVote: ['n2'] },
          },
        });
        await expect(cluster.node(id).service.scan('settings', EVERYTHING, 'QUORUM')).rejects.toMatchObject({
          code: 'UNAVAILABLE',
          details: { withoutVote: ['n2'] },
        });
        expect(await put(cluster, id, 'lost?')).toMatchObject({
          ok: false,
          error: { code: 'UNAVAILABLE', details: { withoutVote: ['n2'] } },
        });
      }
      // What it stores counts all the same.
      expect(await put(cluster, 'n3', 'causal', { order: 'causal', partition: 'other' })).toMatchObject({
        ok: true,
        acks: 2,
      });
      expect(await cluster.metric('n2', 'mendlog_store_votes')).toBe(0);
      expect(await cluster.metric('n2', 'mendlog_partitions_without_vote')).toBeGreaterThan(0);
      expect(await withoutVote(cluster, 'n2', 'n3')).toBeUndefined();
      expect((await cluster.node('n3').service.health()).status).toBe('DOWN');
      await cluster.start('n1');
      await untilVotes(cluster, 'n2');
      expect(await withoutVote(cluster, 'n2', 'n2')).toBeUndefined();
      await cluster.stop('n1');
      for (const id of ['n2', 'n3']) {
        expect(await get(cluster, id)).toBe('new');
        expect(await get(cluster, id, 'other')).toBe('causal');
      }
    },
  );

  test('replica recovery: a lost disk is refilled automatically while the other nodes keep serving', async () => {
    await using cluster = await BareCluster.start(3);
    for (let i = 0; i < 20; i++)
      expect(await put(cluster, 'n1', `${i}`, { partition: `p${i}` })).toMatchObject({ ok: true });
    await cluster.stop('n3');
    rmSync(cluster.dataDirOf('n3'), { recursive: true });
    const writing = { isOver: false };
    const writes = (async () => {
      for (let i = 0; !writing.isOver; i++)
        expect(await put(cluster, 'n1', `later ${i}`, { partition: 'p0' })).toMatchObject({ ok: true });
    })();
    await cluster.start('n3');
    await untilVotes(cluster, 'n3');
    writing.isOver = true;
    await writes;
    const { jobs } = await cluster.node('n3').service.jobs({ limit: 100 });
    expect(jobs.some(({ reason, node }) => reason === 'new-store' && node === 'n3')).toBe(true);
    await cluster.stop('n1');
    for (let i = 1; i < 20; i++) expect(await get(cluster, 'n3', `p${i}`)).toBe(`${i}`);
  });

  test('replica recovery: in-sync state survives a restart, and an empty node waits for both others', async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.stop('n3');
    cluster.wipe('n3');
    expect(await put(cluster, 'n1', 'x')).toMatchObject({ ok: true });
    for (const id of ['n1', 'n2']) await cluster.stop(id);
    await cluster.start('n2');
    expect(await cluster.metric('n2', 'mendlog_store_votes')).toBe(1);
    await cluster.start('n3');
    // It cannot know what it had acknowledged.
    await soon(
      'n3 to wait for n1',
      () => withoutVote(cluster, 'n2', 'n3'),
      (without) => without?.waitsFor.join() === 'n1',
    );
    expect(await get(cluster, 'n2')).toBe('UNAVAILABLE');
    await cluster.start('n1');
    await untilVotes(cluster, 'n3');
    await cluster.stop('n2');
    expect(await get(cluster, 'n3')).toBe('x');
  });
});
