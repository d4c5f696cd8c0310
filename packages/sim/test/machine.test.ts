// When a simulated node's refusal to start counts as a violation.
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../src/scripts/scripted-cluster.ts';
import { World } from '../src/world/world.ts';

test.each([
  ['may complete its own removal while it starts', true, []],
  ['must not take itself for removed if no other node learns of that', false, ['I16']],
])('machine: a node %s', async (_, becomesKnown, violated) => {
  const world = new World(1, false);
  const s = new ScriptedCluster(world, 'abc', {
    members: { founders: 3, zones: {}, sizeMin: 2, factorMin: 2, losesNodes: false },
  });
  const script = async () => {
    s.machine('c').disk.meta.membership = { isRemoved: true };
    await s.start('c');
    const { roster } = s.cluster.membership;
    const members = roster.members.slice(0, 2);
    if (becomesKnown) s.cluster.membership = { epoch: 1, base: 1, roster: { members, replicationFactor: 2 } };
    await s.sleep(70_000);
  };
  await world.scheduler.drive(script(), 100_000);
  expect(s.machine('c').node).toBeUndefined();
  expect(world.violations.map(({ invariant }) => invariant)).toEqual(violated);
});
