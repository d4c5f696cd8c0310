// Routing of writes to their coordinators: retries after a refusal, the order of outcomes, and the outcome when a
// coordinator does not respond.
import { type ErrorCode, encodeDraft, MendlogError, packItems } from '@mendlog/core';
import type { WriteOutcome } from '@mendlog/core/quorum';
import { describe, expect, test } from 'vitest';
import { routeWrites } from '../../src/quorum/route-writes.ts';

const groupOf = (partition: string) => packItems(partition, [encodeDraft({ value: Buffer.from('x') })]);

const PARTS = {
  runtime: { pause: async () => {} },
  peers: { self: 'n1', isAlive: (node: string) => node !== 'down' },
};

describe('route writes', () => {
  test.each([
    { missing: 'n1', refusals: 2, sends: 3, ok: true },
    { missing: 'n1', refusals: 99, sends: 5, ok: false },
    { missing: 'down', refusals: 99, sends: 1, ok: false },
  ])(
    'route writes: a refusal is routed again, a few times, if this node reaches the missing replica (%o)',
    async ({ missing, refusals, sends, ok }) => {
      const sent: string[] = [];
      const groups = ['a', 'b'].map((partition) => packItems(partition, []));
      const outcomes = await routeWrites(groups, {
        ...PARTS,
        coordinatorOf: () => 'n2',
        send: async (_, part) =>
          part.map(
            ({ partition }): WriteOutcome =>
              sent.push(partition) <= refusals + 1 && partition === 'b'
                ? { ok: false, error: { code: 'UNAVAILABLE', message: '', details: { missing: [missing] } } }
                : { ok: true, firstCounter: 1, origin: '', acks: 2, level: 'QUORUM' },
          ),
      });
      expect(sent.join('')).toBe(`a${'b'.repeat(sends)}`);
      expect(outcomes).toMatchObject([{ ok: true }, { ok }]);
    },
  );

  test.each<[ErrorCode, string | undefined, string[]]>([
    ['UNAVAILABLE', 'n3', ['n2', 'n3']],
    ['UNAVAILABLE', 'n2', ['n2']],
    ['UNAVAILABLE', undefined, ['n2']],
    ['WRITE_TIMEOUT', 'n3', ['n2']],
  ])('route writes: only a refusal goes on to a new coordinator (%s, then %s)', async (code, next, asked) => {
    const sent: string[] = [];
    const outcomes = await routeWrites([groupOf('p')], {
      ...PARTS,
      coordinatorOf() {
        if (sent.length === 0) return 'n2';
        if (next === undefined) throw new MendlogError('UNREACHABLE', 'nobody');
        return next;
      },
      send: async (node): Promise<WriteOutcome[]> =>
        sent.push(node) === 1
          ? [{ ok: false, error: { code, message: '' } }]
          : [{ ok: true, firstCounter: 1, origin: node, acks: 2, level: 'QUORUM' }],
    });
    expect(sent).toEqual(asked);
    expect(outcomes).toMatchObject([asked.length === 2 ? { origin: 'n3' } : { error: { code } }]);
  });

  test('route writes: outcomes are in the order of the groups, whichever nodes coordinate them', async () => {
    const outcomes = await routeWrites(['p1', 'q1', 'p2', 'none'].map(groupOf), {
      ...PARTS,
      coordinatorOf(partition) {
        if (partition !== 'none') return partition.slice(0, 1);
        throw new MendlogError('UNAVAILABLE', 'nobody');
      },
      send: async (node, groups) =>
        groups.map(({ partition }): WriteOutcome => {
          const firstCounter = Number(partition.slice(1));
          return { ok: true, firstCounter, origin: node, acks: 2, level: 'QUORUM' };
        }),
    });
    expect(outcomes).toMatchObject([
      { firstCounter: 1, origin: 'p' },
      { firstCounter: 1, origin: 'q' },
      { firstCounter: 2, origin: 'p' },
      { ok: false, error: { code: 'UNAVAILABLE' } },
    ]);
  });

  test.each<[ErrorCode, ErrorCode]>([
    ['CLOSED', 'CONNECTION_LOST'],
    ['CONNECTION_LOST', 'CONNECTION_LOST'],
    ['UNREACHABLE', 'UNREACHABLE'],
  ])(
    'route writes: a coordinator that does not answer may have written (%s is %s)',
    async (thrown, reported) => {
      const outcomes = await routeWrites([groupOf('p')], {
        ...PARTS,
        coordinatorOf: () => 'n2',
        send: () => Promise.reject(new MendlogError(thrown, 'no answer')),
      });
      expect(outcomes).toMatchObject([{ ok: false, error: { code: reported } }]);
    },
  );
});
