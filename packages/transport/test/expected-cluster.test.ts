// The rule by which clients and gateways choose their cluster, and change it.
import { expect, test } from 'vitest';
import { ExpectedCluster, type Sighting } from '../src/expected-cluster.ts';
import { systemRuntime } from '../src/system-runtime.ts';

/**
 * Returns the cluster that is expected after some states of the network, each of which lasts long. A state has a letter
 * for each address: A and B are clusters of three nodes, S is a single node, `-` is down, `0` is an empty node, and `o`
 * names no cluster. The addresses before the bar were given, and the first `unlisted` are not those of members.
 */
function clusterAfter(states: readonly string[], { isListed = true, unlisted = 0 } = {}): string | undefined {
  let sightings: Sighting[] = [];
  const expected = new ExpectedCluster({ runtime: systemRuntime, sightings: () => sightings, onChosen() {} });
  for (const state of states) {
    const given = state.indexOf('|');
    sightings = [...state.replace('|', '')].map((letter, i) => ({
      url: `address ${i}`,
      isGiven: i < given,
      isReached: letter !== '-',
      isListed: isListed && i >= unlisted,
      hasMemberId: i >= unlisted,
      label: '-o'.includes(letter)
        ? undefined
        : { founders: letter === '0' ? [] : [letter], size: letter === 'S' ? 1 : 3, epoch: 0 },
    }));
    expected.review(true);
  }
  expected.close();
  return expected.label?.founders[0];
}

test.each([
  ['BAA|', 'A'],
  ['-A-|', 'A'],
  ['0A|', 'A'],
  ['SA|', 'A'],
  ['A|BB', 'A'],
  ['AB|', undefined],
  ['AB-|', undefined],
  ['ooo|', undefined],
])('expected cluster: the first choice among %s is %s', (state, cluster) => {
  expect(clusterAfter([state])).toBe(cluster);
});

test.each([
  ['ABB|', 'A'],
  ['--B|', 'A'],
  ['oBB|', 'A'],
  ['B|A-', 'A'],
  ['-|BB', 'A'],
  ['--|S', 'A'],
  ['BB-|', 'B'],
  ['B|--', 'B'],
  ['S--|', 'S'],
])('expected cluster: after A, %s leads to %s', (state, cluster) => {
  expect(clusterAfter([state.replaceAll(/[^|]/g, 'A'), state])).toBe(cluster);
});

test.each([
  [['B|AA', 'B|--'], 'A'],
  [['B|AA', 'B|--', 'B|AA'], 'A'],
  [['B|AA', 'B|B-'], 'B'],
  [['B|A-', 'B|--'], 'B'],
  [['B|AA', 'C|--'], 'C'],
])(
  'expected cluster: a stranger beside a working cluster needs most of its addresses: %s',
  (states, cluster) => {
    expect(clusterAfter(['A|AA', ...states])).toBe(cluster);
  },
);

test("expected cluster: an address that is not a member's may move to a cluster that runs beside the old one", () => {
  expect(clusterAfter(['A|AAA', 'B|AAA', 'B|---'], { unlisted: 1 })).toBe('B');
});

test('expected cluster: a stranger that was the only one to respond gives way to the majority', () => {
  expect(clusterAfter(['--B|', 'AAB|'], { isListed: false })).toBe('A');
  expect(clusterAfter(['--A|', 'BBA|'], { isListed: true })).toBe('A');
});
