// When a restarted node is synced, while some of its connections with peers cannot be opened yet.
import { describe, expect, test } from 'vitest';
import type { Link } from '../src/world/network.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

const WAIT_MS_MAX = 60_000;

async function restartC(script: ScriptedCluster, open: () => () => void): Promise<() => void> {
  await script.start('abc');
  await script.append(1);
  await script.stop('c', 'crash', 0);
  const restore = open();
  await script.start('c', 0);
  return restore;
}

describe.each(['refuse', 'cut'] as const)('synced (%s)', (fault) => {
  test.each<[Link[], string]>([
    [['a=>c', 'b=>c'], 'a, b'],
    [['a=>c'], 'a'],
    [['c=>a'], 'a'],
    [['a=>c', 'c=>a'], 'a'],
  ])('a restarted node waits for %j, and then the next node can stop', async (links, peers) => {
    const script = new ScriptedCluster('abc');
    await script.run(async () => {
      const restore = await restartC(script, () => script.cluster.network[fault](links));
      for (let ms = 0; ms < 30_000; ms += 50) {
        expect(script.node('c').readiness()).not.toBe('ready');
        for (const id of 'ab') expect(script.node(id).readiness(), id).toBe('ready');
        await script.sleep(50);
      }
      expect(script.node('c').readiness()).toBe(`waiting for connections with ${peers}`);
      const { nodes } = await script.node('c').service.health();
      expect(nodes.find(({ id }) => id === 'c')?.awaitedPeers?.join(', ')).toBe(peers);

      restore();
      for (let ms = 0; script.node('c').readiness() !== 'ready'; ms++) {
        expect(ms).toBeLessThan(10_000);
        await script.sleep(1);
      }
      await script.stop('b', 'crash', 0);
      expect(script.node('a').replica.peers.isAlive('c')).toBe(true);
      expect(script.node('c').replica.peers.isAlive('a')).toBe(true);
      await script.append(1);
    });
  });

  test('a connection that stays blocked delays it by a minute', async () => {
    const script = new ScriptedCluster('abc');
    await script.run(async () => {
      await restartC(script, () => script.cluster.network[fault](['a=>c']));
      await script.sleep(WAIT_MS_MAX - 5000);
      expect(script.node('c').readiness()).toBe('waiting for connections with a');
      await script.sleep(6000);
      expect(script.node('c').readiness()).toBe('ready');
    });
  });
});

test('synced: a whole cluster starts, and a dead peer delays nothing', async () => {
  const script = new ScriptedCluster('abcde');
  await script.run(async () => {
    await script.start('abcde');
    for (const id of 'abcde') expect(script.node(id).readiness(), id).toBe('ready');
    await script.stop('de', 'shutDown');
    await script.start('e');
    expect(script.node('e').readiness()).toBe('ready');
  });
});
