// Fast-path writes skip the counter round: the coordinator picks versions, and peers accept or reject them.
import { encodePacked, preferenceList } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { draftsOf, frame, groupOf } from '@mendlog/test-support/records';
import { describe, expect, test } from 'vitest';

const PARTITION = 'proposed';

async function append(cluster: BareCluster, value: string): Promise<number> {
  const [service] = cluster.services;
  const groups = [draftsOf(PARTITION, [Buffer.from(value)])];
  const [outcome] = (await service?.write(groups, { level: 'QUORUM' })) ?? [];
  if (outcome?.ok !== true) throw new Error(`not acknowledged: ${JSON.stringify(outcome)}`);
  return outcome.firstCounter;
}

describe('fast-path writes', () => {
  test('fast path: a write that both peers reject gets a version above theirs, and is stored once everywhere (n=3)', async () => {
    await using cluster = await BareCluster.start();
    const first = [];
    for (let i = 1; i <= 10; i++) first.push(await append(cluster, `lone ${i}`));
    expect(first).toEqual(first.map((_, i) => i + 1));

    const [coordinator, ...peers] = preferenceList(PARTITION, cluster.ids, 3).primaries;
    for (const id of peers) await cluster.storeOnlyOn(id, [groupOf(PARTITION, [frame(1000, 'elsewhere')])]);
    expect([coordinator !== undefined, await append(cluster, 'above')]).toEqual([true, 1001]);
    expect(await append(cluster, 'and lone again')).toBe(1002);
    await cluster.storeOnlyOn(coordinator ?? '', [groupOf(PARTITION, [frame(1000, 'elsewhere')])]);
    await cluster.converged();
    const [summary] = (await cluster.services[0]?.summary()) ?? [];
    expect(summary?.partitions.map(({ records }) => records)).toEqual([first.length + 3]);
  });

  test('fast path: a replica stores only writes above its head', async () => {
    await using cluster = await BareCluster.start();
    const propose = (counter: number) => {
      const packed = encodePacked([groupOf(PARTITION, [frame(counter)]), groupOf('another', [frame(7)])]);
      return cluster.ask('n1', (call) => call.peer.propose.mutate({ packed }));
    };
    await cluster.storeOnlyOn('n1', [groupOf(PARTITION, [frame(5)])]);
    expect(await propose(5)).toEqual({});
    expect(await propose(6)).toMatchObject({ stored: { added: 2, trimmed: [], fenced: [] } });
    // Sent once more, it is in its own way.
    expect(await propose(6)).toEqual({});
    const packed = encodePacked([groupOf(PARTITION, [new Uint8Array(3)])]);
    await expect(cluster.ask('n1', (call) => call.peer.propose.mutate({ packed }))).rejects.toThrow(
      'shorter than its header',
    );
  });
});
