// A coordinator pauses under load, and its appends are repeated on another node.
import { expect, test } from 'vitest';
import { PARTITION, ScriptedCluster } from '../src/scripts/scripted-cluster.ts';
import { World } from '../src/world/world.ts';

test.each([
  { route: 'directly', via: undefined },
  { route: 'through a replica', via: 'b' },
  { route: 'through another node', via: 'd' },
])('paused coordinator: no call fails, and a tail gets each append once ($route)', async ({ via }) => {
  const world = new World(1, false);
  const [appended, tailed]: [string[], string[]] = [[], []];
  const script = async (): Promise<void> => {
    const s = await ScriptedCluster.start(world, 'abcd', { partitions: [] });
    const log = s.connect('writer', via).partition<string>(PARTITION);
    await log.put('key', 'first');
    void (async () => {
      for await (const { key, value } of s.connect('reader').partition(PARTITION).tail({ from: 'start' }))
        if (key !== 'key') tailed.push(String(value));
    })();
    const { process } = s.machine('a');
    const calls: Promise<unknown>[] = [];
    for (let round = 0; round < 4; round++) {
      // The large values fill the send window, and the pause begins before the first request arrives.
      process?.suspend();
      for (let i = 0; i < 100; i++) {
        appended.push(`${round} ${i} `.padEnd(i === 0 ? 0 : 2000, '.'));
        calls.push(log.append(appended.at(-1) as string));
        await s.sleep(10);
      }
      process?.resume();
      await Promise.all(calls);
      await s.sleep(4000);
    }
  };
  await world.scheduler.drive(script(), 5_000_000);
  expect(tailed.map((value) => value.slice(0, 5)).sort()).toEqual(
    appended.map((value) => value.slice(0, 5)).sort(),
  );
});

test('paused coordinator: a stored append keeps its version if only the client suspects the node', async () => {
  const world = new World(1, false);
  const script = async (): Promise<void> => {
    const s = await ScriptedCluster.start(world, 'abc', { partitions: [] });
    const log = s.connect('writer').partition<string>(PARTITION);
    const first = await log.append('first');
    const responses = s.hold('a', 'responses', 'batches.write');
    const forwarded = s.hold('a', 'requests', 'peer.write');
    const appending = log.append('second');
    await s.until('the append is stored', () => responses.count > 0);
    s.cluster.network.stall(['writer=>a']);
    await s.until('the append is retried', () => forwarded.count > 0, 1000).catch(() => {});
    expect(forwarded.count).toBe(0);
    expect(await appending).toMatchObject({ id: first.id + 1 });
  };
  await world.scheduler.drive(script(), 5_000_000);
});
