// The combined effect of faults on the links between nodes.
import { describe, expect, test } from 'vitest';
import { linkStatesUnder } from '../src/link-states.ts';

describe('link states', () => {
  test('link states: the most severe fault determines each link', () => {
    const about = { atMs: 0, forMs: 1000 };
    const states = linkStatesUnder([
      { ...about, kind: 'slow', nodes: ['node1'], delayMs: 50 },
      { ...about, kind: 'one-way', nodes: ['node1', 'node2'] },
      { ...about, kind: 'refuse', nodes: ['node2'] },
      { ...about, kind: 'throttle', nodes: ['node1'], bitsPerSecond: 10e6 },
      { ...about, kind: 'throttle', nodes: ['node3'], bitsPerSecond: 2e6 },
      { ...about, kind: 'kill', nodes: ['node3'] },
    ]);
    const stateOf = (from: string, to: string) => states.find((one) => one.from === from && one.to === to);
    expect(states).toHaveLength(9);
    expect(stateOf('node1', 'node2')).toMatchObject({ passage: 'refuse', delayMs: 50 });
    expect(stateOf('node1', 'node3')).toMatchObject({ passage: 'open', delayMs: 50, bitsPerSecond: 2e6 });
    expect(stateOf('node2', 'node3')).toMatchObject({ passage: 'refuse', delayMs: 0 });
    expect(stateOf('node1', 'node1')).toMatchObject({
      passage: 'open',
      delayMs: 0,
      bitsPerSecond: undefined,
    });
  });
});
