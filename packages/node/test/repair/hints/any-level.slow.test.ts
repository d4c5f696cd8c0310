// Writes at ANY: while no replica is reachable, the receiving node stores the write and delivers it later.
import { decodeFrame, LIMITS, preferenceList, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { draftsOf } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { describe, expect, test } from 'vitest';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };

/** A partition of which n4 is not a replica. */
function partitionWithoutN4(prefix = 'orders'): { name: string; primaries: readonly string[] } {
  for (let i = 0; ; i++) {
    const name = `${prefix}-${i}`;
    const { primaries } = preferenceList(name, NODES, 3);
    if (!primaries.includes('n4')) return { name, primaries };
  }
}

async function append(cluster: BareCluster, partition: string, ...values: string[]) {
  const drafts = draftsOf(
    partition,
    values.map((value) => Buffer.from(value)),
  );
  const [outcome] = await cluster.node('n4').service.write([drafts], { level: 'ANY' });
  if (outcome === undefined) throw new Error('no outcome');
  return outcome;
}

async function valuesAt(cluster: BareCluster, id: string, partition: string): Promise<string[]> {
  const { frames } = await cluster.node(id).service.scan(partition, EVERYTHING, 'ALL');
  return frames.map((frame) => Buffer.from(decodeFrame(frame).value).toString());
}

async function untilReplayed(cluster: BareCluster): Promise<void> {
  await soon(
    'the hints of n4 to be replayed',
    () => cluster.node('n4').service.hintStats(),
    ({ pending }) => pending === 0,
  );
}

describe('ANY', () => {
  test('ANY: with all replicas down a write is stored, survives a restart and reaches all of them (n=4, replicas=3)', async () => {
    await using cluster = await BareCluster.start(4);
    const { name, primaries } = partitionWithoutN4();
    for (const id of primaries) await cluster.stop(id);
    expect(await append(cluster, name, 'x', 'y')).toMatchObject({ ok: true, acks: 0, level: 'ANY' });
    const response = await fetch(`${cluster.urlOf('n4')}/api/write`, {
      method: 'POST',
      body: JSON.stringify({ partitionId: name, message: 'z', consistency: 'ANY' }),
    });
    expect(await response.json()).toMatchObject({ acks: 0, consistency: 'ANY' });
    expect(await cluster.node('n4').service.hintStats()).toMatchObject({ pending: 9 });
    // The node is not a replica, so its store has nothing of the partition.
    const [summary] = await cluster.node('n4').service.summary();
    expect(summary?.partitions).toEqual([]);
    await cluster.stop('n4');
    for (const id of cluster.ids) await cluster.start(id);
    await untilReplayed(cluster);
    for (const id of primaries) expect(await valuesAt(cluster, id, name)).toEqual(['x', 'y', 'z']);
  });

  test('ANY: with a live replica, a write behaves as at ONE on whichever node receives it', async () => {
    await using cluster = await BareCluster.start(4);
    const { name, primaries } = partitionWithoutN4();
    for (const id of primaries.slice(1)) await cluster.stop(id);
    expect(await append(cluster, name, 'x')).toMatchObject({ ok: true, acks: 1, level: 'ANY' });
    expect(await cluster.node('n4').service.hintStats()).toMatchObject({ pending: 0 });
  });

  test("ANY: using ANY for a read or as a partition's level fails with BAD_REQUEST", async () => {
    await using cluster = await BareCluster.start(1);
    const get = await fetch(`${cluster.urlOf('n1')}/api/keys/p/k?consistency=ANY`);
    expect(await get.json()).toMatchObject({ code: 'BAD_REQUEST' });
    const created = await fetch(`${cluster.urlOf('n1')}/api/partitions`, {
      method: 'POST',
      body: JSON.stringify({ partitionId: 'p', consistency: 'ANY' }),
    });
    expect(await created.json()).toMatchObject({ code: 'BAD_REQUEST' });
  });

  test('ANY: manually dropped writes are gone, and the rest are delivered', async () => {
    await using cluster = await BareCluster.start(4);
    const { name, primaries } = partitionWithoutN4();
    for (const id of primaries) await cluster.stop(id);
    await append(cluster, name, 'a', 'b', 'c', 'd');
    expect(await cluster.node('n4').service.dropHints(undefined, 0.5)).toBe(6);
    for (const id of primaries) await cluster.start(id);
    await untilReplayed(cluster);
    await soon(
      'the records that are left',
      () => valuesAt(cluster, 'n4', name),
      (values) => values.length === 2,
    );
    expect(await append(cluster, name, 'e')).toMatchObject({ ok: true, acks: 1 });
  });

  test('ANY: a corrupt stored write is reported as lost and not delivered, and the others are delivered', async () => {
    const { log, warnings } = recordingLog();
    await using cluster = await BareCluster.start(4, { log });
    const { name, primaries } = partitionWithoutN4();
    for (const id of primaries) await cluster.stop(id);
    for (const value of ['pay 1000 to account 7', 'behind it'])
      expect(await append(cluster, name, value)).toMatchObject({ ok: true, acks: 0 });
    await cluster.stop('n4');
    spoilFrame(cluster.dataDirOf('n4'), Buffer.from('pay 1000 to account 7'), 4);
    await Promise.all(cluster.ids.map((id) => cluster.start(id)));
    await untilReplayed(cluster);
    for (const id of primaries) expect(await valuesAt(cluster, id, name)).toEqual(['behind it']);
    expect(warnings.filter((message) => message.includes('records in a hint'))).toHaveLength(
      primaries.length,
    );
  });

  test('ANY: a node at its hint limit returns OVERLOADED, and accepts writes again below it', async () => {
    const { carriedBytesMax } = LIMITS;
    await using cluster = await BareCluster.start(4);
    const { name, primaries } = partitionWithoutN4();
    for (const id of primaries) await cluster.stop(id);
    try {
      Object.assign(LIMITS, { carriedBytesMax: 10_000 });
      const taken: string[] = [];
      for (let i = 0; taken.length === i; i++) {
        const outcome = await append(cluster, name, `${i}${'x'.repeat(1000)}`);
        if (outcome.ok) taken.push(`${i}`);
        else expect(outcome.error).toMatchObject({ code: 'OVERLOADED' });
      }
      expect(taken).toEqual(['0', '1', '2']);
      // Hints on disk still count after a restart.
      await cluster.stop('n4');
      await cluster.start('n4');
      expect(await append(cluster, name, 'x'.repeat(1000))).toMatchObject({ ok: false });
      for (const id of primaries) await cluster.start(id);
      await untilReplayed(cluster);
      for (const id of primaries) await cluster.stop(id);
      expect(await append(cluster, name, 'x'.repeat(1000))).toMatchObject({ ok: true, acks: 0 });
    } finally {
      Object.assign(LIMITS, { carriedBytesMax });
    }
  });
});
