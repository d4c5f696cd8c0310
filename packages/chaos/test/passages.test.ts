// What faults together make of the ways between nodes.
import { describe, expect, test } from 'vitest';
import { passagesUnder } from '../src/link-states.js';

describe('passages', () => {
  test('passages: faults together make the worst of each way', () => {
    const about = { atMs: 0, forMs: 1000 };
    const states = passagesUnder([
      { ...about, kind: 'slow', nodes: ['node1'], delayMs: 50 },
      { ...about, kind: 'one-way', nodes: ['node1', 'node2'] },
      { ...about, kind: 'refuse', nodes: ['node2'] },
      { ...about, kind: 'kill', nodes: ['node3'] },
    ]);
    const stateOf = (from: string, to: string) => states.find((one) => one.from === from && one.to === to);
    expect(states).toHaveLength(9);
    expect(stateOf('node1', 'node2')).toMatchObject({ passage: 'refuse', delayMs: 50 });
    expect(stateOf('node1', 'node3')).toMatchObject({ passage: 'open', delayMs: 50 });
    expect(stateOf('node2', 'node3')).toMatchObject({ passage: 'refuse', delayMs: 0 });
    expect(stateOf('node1', 'node1')).toMatchObject({ passage: 'open', delayMs: 0 });
  });
});
