import { describe, expect, test } from 'vitest';
import { cursorAfter } from '../../src/cluster/tokens/grants.ts';
import { tokensSyncedMs } from '../../src/cluster/tokens/token-quorum.ts';
import { TokenSet } from '../../src/cluster/tokens/token-set.ts';
import { LIMITS } from '../../src/common/limits.ts';
import type { TokenEntry } from '../../src/ports/stored/tokens.ts';
import { CounterAdvanceLimit } from '../../src/quorum/writes/counter-advance-limit.ts';

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;

function entry(id: string, fields: Partial<TokenEntry> = {}): TokenEntry {
  const token = { id, name: id, hash: '', grants: { read: ['*'] }, prefix: '', issuers: [] };
  return { ...token, createdMs: 0, expiresMs: YEAR_MS, revoked: false, ...fields };
}

const many = (count: number, fields: Partial<TokenEntry> = {}): TokenEntry[] =>
  Array.from({ length: count }, (_, i) => entry(`t${i}`, fields));

function setOf(tokens: TokenEntry[], nowMs = 0): TokenSet {
  const set = new TokenSet();
  set.learn(tokens, nowMs);
  return set;
}

describe('token set', () => {
  test('tokens: a slot is free as soon as its token expires or is revoked', () => {
    const children = many(LIMITS.tokensOfOneMax, { issuers: ['root'], expiresMs: 1000 });
    const set = setOf([entry('root'), ...children]);
    expect(set.limitReached(['root'], 999)).toMatch(/100 valid tokens/);
    expect(set.limitReached([], 999)).toBeUndefined();
    expect(set.limitReached(['root'], 1000)).toBeUndefined();
    set.learn([entry('t0', { revoked: true })], 1);
    expect(set.limitReached(['root'], 1)).toBeUndefined();
    expect(set.limitReached(['root'], 1, [entry('pending', { issuers: ['root'] })])).toMatch(/100 valid/);
    expect(setOf(many(LIMITS.tokensMax)).limitReached([], 0)).toMatch(/4096 valid tokens/);
  });

  test('tokens: the number of expired and revoked tokens is bounded, and only the latest keep their grants', () => {
    const ended = many(LIMITS.tokenEntriesOfOneMax, { issuers: ['root'], revoked: true });
    const set = setOf([entry('root'), ...ended]);
    expect(set.limitReached(['root'], 0)).toMatch(/valid and ended tokens descend/);
    expect(set.tokens.filter(({ grants }) => grants.read).length).toBeLessThan(2 * LIMITS.tokensOfOneMax);
    const all = setOf(many(LIMITS.tokenEntriesMax, { revoked: true }));
    expect(all.limitReached([], 0)).toMatch(/the cluster has 16384/);
    expect(all.listed(0)).toHaveLength(LIMITS.tokensMax);
  });

  test('tokens: a revocation is listed for a day, and outlasts stale copies until the expiry', () => {
    const stale = [entry('root'), entry('child', { issuers: ['root'] })];
    const set = setOf([entry('root', { revoked: true, revokedMs: 0 }), ...stale]);
    expect(set.listed(DAY_MS)).toHaveLength(2);
    expect(set.listed(DAY_MS + 1)).toEqual([]);
    expect(set.learn([], 2 * DAY_MS)).toBe(true);
    expect(set.learn(stale, YEAR_MS - 1)).toBe(false);
    expect(set.tokens).toMatchObject([{ id: 'root', revoked: true }]);
    set.learn(stale, YEAR_MS + DAY_MS + 1);
    expect(set.tokens).toEqual([]);
  });
});

test.each([
  ['a majority', [Number.POSITIVE_INFINITY, 7, Number.NEGATIVE_INFINITY], [], 7],
  [
    'only the node itself',
    [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY],
    [],
    undefined,
  ],
  [
    'a majority, of which one lost its tokens',
    [Number.POSITIVE_INFINITY, 7, Number.NEGATIVE_INFINITY],
    [1],
    undefined,
  ],
  ['all nodes, which were all restored', [Number.POSITIVE_INFINITY, 7, 5], [0, 1, 2], 5],
  ['a gateway and five nodes', [9, 8, 7, 6, 5], [0], 6],
])(
  'token sync: decides whether enough nodes have responded (%s)',
  (_, times, partial: number[], expected) => {
    const sources = times.map((asOfMs, i) => ({ asOfMs, isComplete: !partial.includes(i) }));
    expect(tokensSyncedMs(sources)).toBe(expected ?? Number.NEGATIVE_INFINITY);
  },
);

test('list cursor: a hidden name is replaced by a position before the next pattern', () => {
  const grants = { read: ['b*'], append: ['news'] };
  expect(['a', 'bb', 'c', 'new', 'news', 'news.x'].map((name) => cursorAfter(grants, name))).toEqual([
    'a~',
    'bb',
    'newr~',
    'newr~',
    'news',
    undefined,
  ]);
});

test('floor budget: the floor of each partition may jump once, and then rise at a fixed rate', () => {
  const budget = new CounterAdvanceLimit();
  const { tokenFloorJumpMax: burst, tokenFloorJumpPerSecondMax: rate } = LIMITS;
  expect(budget.spend('a', 2 * burst, 0)).toBe(false);
  expect(budget.spend('a', burst, 0)).toBe(true);
  expect(budget.spend('a', rate, 500)).toBe(false);
  expect(budget.spend('b', rate, 500)).toBe(true);
  expect(budget.spend('a', rate, 1001)).toBe(true);
});
