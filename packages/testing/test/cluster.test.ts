// The test cluster as an application uses it: killing, pausing and isolating nodes, without sleeps.
import { textCodec } from '@mendlog/client';
import { allValues } from '@mendlog/test-support/collect';
import { startCluster, type TestCluster } from '@mendlog/testing';
import { afterEach, describe, expect, test, vi } from 'vitest';

afterEach(() => {
  vi.useRealTimers();
});

const visitsOf = (cluster: TestCluster) => cluster.client.partition('visits', { codec: textCodec });

async function valuesOf(cluster: TestCluster): Promise<unknown[]> {
  return await allValues(visitsOf(cluster).scan());
}

/** Returns a partition's replicas. The first one that is up coordinates it. */
async function replicasOf(cluster: TestCluster, partition: string): Promise<string[]> {
  const response = await fetch(`${cluster.urls[0]}/api/partitions/${partition}`);
  const { primaries }: { primaries: string[] } = JSON.parse(await response.text());
  return primaries;
}

const urlOf = (cluster: TestCluster, id: string) => cluster.nodes.find((node) => node.id === id)?.url ?? '';

function post(url: string, body: unknown): Promise<Response> {
  return fetch(url, { method: 'POST', body: JSON.stringify(body) });
}

describe('cluster', () => {
  test('cluster: acknowledged records survive killing all nodes during writes', async () => {
    await using cluster = await startCluster();
    const partition = visitsOf(cluster);
    const acknowledged: string[] = [];
    const appends = Array.from({ length: 300 }, async (_, i) => {
      await partition.append(`visit ${i}`);
      acknowledged.push(`visit ${i}`);
    });
    const settled = Promise.allSettled(appends);
    await Promise.race(appends);
    const ids = cluster.nodes.map(({ id }) => id);
    await Promise.all(ids.map((id) => cluster.kill(id)));
    expect(cluster.nodes.map(({ state }) => state)).toEqual(['killed', 'killed', 'killed']);
    await Promise.all(ids.map((id) => cluster.restart(id)));
    await settled;
    await cluster.untilHealed();
    expect(await valuesOf(cluster)).toEqual(expect.arrayContaining(acknowledged));
  });

  test('cluster: a killed node stops responding immediately, and catches up after a restart', async () => {
    await using cluster = await startCluster();
    const visits = visitsOf(cluster);
    await visits.append('before');
    const [coordinator = ''] = await replicasOf(cluster, 'visits');
    const answer = post(`${urlOf(cluster, coordinator)}/api/write`, {
      partitionId: 'visits',
      message: 'lost',
    });
    const killed = cluster.kill(coordinator);
    await expect(answer).rejects.toThrow('fetch failed');
    await killed;
    await visits.append('meanwhile');
    await cluster.restart(coordinator);
    await cluster.untilHealed();
    expect(await valuesOf(cluster)).toEqual(['before', 'meanwhile']);
  });

  test('cluster: a paused node responds once resumed, and the other nodes keep responding', async () => {
    await using cluster = await startCluster();
    const visits = visitsOf(cluster);
    await visits.append('before');
    const [coordinator = ''] = await replicasOf(cluster, 'visits');
    await cluster.pause(coordinator);
    let hasAnswered = false;
    const answer = fetch(`${urlOf(cluster, coordinator)}/api/cluster/summary`).then((response) => {
      hasAnswered = true;
      return response.status;
    });
    await visits.append('meanwhile');
    expect(hasAnswered).toBe(false);
    await cluster.resume(coordinator);
    expect(await answer).toBe(200);
    await cluster.untilHealed();
    expect(await valuesOf(cluster)).toEqual(['before', 'meanwhile']);
  });

  test('cluster: an isolated node responds to clients but cannot reach a quorum', async () => {
    await using cluster = await startCluster();
    await visitsOf(cluster).append('before');
    const [coordinator = '', other = ''] = await replicasOf(cluster, 'visits');
    await cluster.isolate(coordinator);
    const writeTo = (id: string, message: string) =>
      post(`${urlOf(cluster, id)}/api/write`, { partitionId: 'visits', message });
    expect(await (await writeTo(coordinator, 'refused')).json()).toMatchObject({ code: 'UNAVAILABLE' });
    const headers = { authorization: 'Bearer mendlog_of_a_client' };
    expect((await fetch(`${urlOf(cluster, coordinator)}/livez`, { headers })).status).toBe(200);
    expect((await writeTo(other, 'meanwhile')).status).toBe(201);
    await cluster.rejoin(coordinator);
    await cluster.untilHealed();
    expect(await valuesOf(cluster)).toEqual(['before', 'meanwhile']);
  });

  test('cluster: the error lists the differences if replicas do not converge in time', async () => {
    // Hints that expire at once, and no anti-entropy: nothing brings the node what it missed.
    await using cluster = await startCluster({ hints: { expiryMs: 1 } });
    const visits = visitsOf(cluster);
    await visits.append('before');
    await cluster.untilHealed();
    const [, , last = ''] = await replicasOf(cluster, 'visits');
    const setAll = (call: 'pause' | 'resume') =>
      Promise.all(
        cluster.urls.map((url) => post(`${url}/api/coordinator/${call}`, {}).catch(() => undefined)),
      );
    await setAll('pause');
    await cluster.kill(last);
    await visits.append('missed');
    await cluster.restart(last);
    await expect(cluster.untilHealed({ timeoutMs: 50 })).rejects.toMatchObject({
      code: 'READ_TIMEOUT',
      message: expect.stringMatching(`visits: .*${last} has 1`),
    });
    await setAll('resume');
    await cluster.untilHealed();
  });

  test('cluster: partitions with fewer replicas than nodes heal too (nodes=4, replicationFactor=2)', async () => {
    await using cluster = await startCluster({ nodes: 4, replicationFactor: 2 });
    for (const name of ['a', 'b', 'c', 'd']) await cluster.client.partition(name).append(name);
    await cluster.untilHealed();
    expect(await replicasOf(cluster, 'a')).toHaveLength(2);
  });

  test('cluster: it works under fake timers', async () => {
    vi.useFakeTimers({ now: new Date('2031-05-01') });
    await using cluster = await startCluster();
    const visits = visitsOf(cluster);
    await visits.append('before');
    await cluster.kill('node1');
    await visits.append('meanwhile');
    await cluster.restart('node1');
    await cluster.untilHealed();
    expect(await valuesOf(cluster)).toEqual(['before', 'meanwhile']);
  });

  test('cluster: misuse throws an error that says how to fix it', async () => {
    await expect(startCluster({ nodes: 0 })).rejects.toThrow('nodes is 0: expected an integer from 1 to 9');
    const mistyped: object = { replicationfactor: 2 };
    await expect(startCluster(mistyped)).rejects.toThrow('did you mean replicationFactor?');
    await using cluster = await startCluster({ nodes: 1 });
    const replaced: object = { dataDir: 'data' };
    await expect(startCluster(replaced)).rejects.toThrow('startCluster has no option dataDir');
    await expect(cluster.addNode(mistyped)).rejects.toThrow('addNode has no option');
    await expect(cluster.removeNode('node1', mistyped)).rejects.toThrow('did you mean replicationFactor?');
    await expect(cluster.untilHealed(mistyped)).rejects.toThrow('untilHealed has no option');
    await expect(cluster.kill('node2')).rejects.toThrow('unknown node node2: the nodes are node1');
    await expect(cluster.restart('node1')).rejects.toThrow('node1 is running');
    await cluster.kill('node1');
    await expect(cluster.untilHealed()).rejects.toThrow("node1 is killed: call restart('node1') first");
    const restarted = cluster.restart('node1');
    await expect(cluster.kill('node1')).rejects.toThrow('node1 is starting');
    await restarted;
    await cluster.close();
    await expect(cluster.kill('node1')).rejects.toThrow('the cluster is closed');
  });
});

test('a node is added, and a killed one is removed', { timeout: 60_000 }, async () => {
  await using cluster = await startCluster();
  await visitsOf(cluster).append('before');
  expect(await cluster.addNode()).toMatchObject({ id: 'node4' });
  await cluster.kill('node1');
  await cluster.removeNode('node1');
  await cluster.isolate('node2');
  await cluster.rejoin('node2');
  await visitsOf(cluster).append('after');
  await cluster.untilHealed({ timeoutMs: 20_000 });
  expect((await replicasOf(cluster, 'visits')).sort()).toEqual(['node2', 'node3', 'node4']);
  expect(await valuesOf(cluster)).toEqual(['before', 'after']);
});

test('a single node grows, and restarts as a member', { timeout: 60_000 }, async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await visitsOf(cluster).append('before');
  await cluster.addNode();
  await cluster.kill('node1');
  await cluster.restart('node1');
  expect(await valuesOf(cluster)).toEqual(['before']);
});
