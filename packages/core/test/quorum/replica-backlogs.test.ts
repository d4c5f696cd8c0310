// The coordinator's backlog for a replica that does not respond: it delays no quorum, and beyond its limit the
// replica gets hints instead.
import { expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { groupOf, setUp } from './write-harness.ts';

test.each([
  { limit: 'commits', valueBytes: 1, backlog: LIMITS.backlogCommitsMax },
  {
    limit: 'bytes',
    valueBytes: LIMITS.valueBytesMax,
    backlog: LIMITS.backlogBytesMax / LIMITS.valueBytesMax,
  },
])(
  'backlog: beyond its limit in $limit a replica gets hints, unless the level needs it',
  ({ valueBytes, backlog }) => {
    const { ports, events, submitAlone } = setUp();
    const waiting = () => ports.stores.filter(({ node }) => node === 'c').length;
    const hintedByWrite = () => {
      const outcomes = submitAlone([groupOf('p', 'x'.repeat(valueBytes))], { order: 'causal' });
      const targets = ports.stores.flatMap(({ hints }) => hints.map(({ target }) => target));
      for (const node of ['a', 'b']) events.store(node);
      expect(outcomes).toMatchObject([{ ok: true }]);
      return targets;
    };
    expect(Array.from({ length: backlog }, hintedByWrite).flat()).toEqual([]);
    expect([hintedByWrite(), waiting()]).toEqual([['c'], backlog]);
    events.store('c');
    expect([hintedByWrite(), waiting()]).toEqual([[], backlog]);
    submitAlone([groupOf('p', 'x')], { order: 'causal', level: 'ALL' });
    expect(waiting()).toBe(backlog + 1);
  },
);
