// The token store of a node: its file stays readable, a change that failed to persist is written later, and a page of
// tokens fits in a message.

import { LIMITS } from '@mendlog/core';
import type { TokenEntry } from '@mendlog/core/cluster';
import { TokenEntryShape } from '@mendlog/storage/formats';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { tokenHandlers } from '../../../src/api/calls/tokens/handlers.ts';
import { newToken } from '../../../src/cluster/tokens/token-format.ts';
import { TokenStore } from '../../../src/cluster/tokens/token-store.ts';
import { MembershipView } from '../../../src/peers/membership-view.ts';
import type { Peers } from '../../../src/peers/peer-heartbeats.ts';
import { identityOf, OWNER } from '../../../src/protocol/identity.ts';
import type { RequestCaller } from '../../../src/protocol/request-caller.ts';

const clocks = { stampMs: () => 1000, ownTrustedMs: () => 1000 };
const token: TokenEntry = {
  id: '3f9a0c12de5b',
  name: 'shop',
  hash: '0'.repeat(64),
  grants: { read: ['*'] },
  prefix: '',
  issuers: [],
  createdMs: 0,
  expiresMs: 2000,
  revoked: false,
};

function tokenStoreWith(put: (tokens: readonly TokenEntry[]) => void): TokenStore {
  return new TokenStore({ clocks, disk: { tokens: [], isPartial: false, put } });
}

test('tokens: prefixes that are too long together are refused, and the file stays readable', async () => {
  let kept: readonly TokenEntry[] = [];
  const tokenStore = tokenStoreWith((tokens) => {
    kept = tokens;
  });
  const view = new MembershipView({
    runtime: systemRuntime,
    self: 'n1',
    nodes: new Map([['n1', '']]),
    replicationFactor: 1,
  });
  const { create } = tokenHandlers(
    {
      runtime: systemRuntime,
      peers: { self: 'n1', view, nodeIds: ['n1'], isAlive: () => true } as unknown as Peers,
      tokens: tokenStore,
      tokenSync: { refresh: async () => true },
    },
    { mode: 'tokens' },
  );
  let identity = OWNER;
  const made = async (length: number) => {
    const caller = { identity } as unknown as RequestCaller;
    const { id } = await create({ name: 'a tenant', prefix: 'p'.repeat(length), read: ['*'] }, caller);
    const found = tokenStore.find(id);
    if (found !== undefined) identity = identityOf(found);
  };
  await made(100);
  await expect(made(100)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  await made(99);
  await expect(made(1)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect(TokenEntryShape.array().parse(kept)).toHaveLength(2);
});

test('tokens: a change that failed to persist is written when it is received again', () => {
  let isFull = true;
  let kept: readonly TokenEntry[] = [];
  const tokenStore = tokenStoreWith((tokens) => {
    if (isFull) throw new Error('the disk is full');
    kept = tokens;
  });
  const revoked = { ...token, revoked: true, revokedMs: 500 };
  expect(() => tokenStore.learn([revoked])).toThrow('the disk is full');
  isFull = false;
  tokenStore.learn([revoked]);
  expect(kept).toEqual([revoked]);
});

test('tokens: a page of the largest tokens fits in a message', () => {
  const patterns = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(200, 'x'));
  const grants = { read: patterns, append: patterns, put: patterns, delete: patterns, administer: patterns };
  const ids = Array.from({ length: 100 }, (_, i) => `${i}`.padStart(12, '0'));
  const tokenStore = tokenStoreWith(() => {});
  tokenStore.learn(ids.map((id) => ({ ...token, id, grants })));
  const { tokens, count } = tokenStore.page(ids);
  expect(tokens.map(({ id }) => id)).toEqual(ids.slice(0, count));
  expect(count).toBeGreaterThan(0);
  expect(JSON.stringify(tokens).length).toBeLessThan(LIMITS.messageBytesMax / 4);
});

test('tokens: only the right secret is recognized, before and after it has been presented', () => {
  const tokenStore = tokenStoreWith(() => {});
  const [own, other] = [newToken(systemRuntime), newToken(systemRuntime)];
  tokenStore.learn([own, other].map(({ id, hash }) => ({ ...token, id, hash })));
  const wrong = [
    own.text.replace(own.id, other.id),
    other.text.replace(other.id, own.id),
    `${own.text}0`,
    own.text.slice(0, -1),
  ];
  for (let round = 0; round < 2; round++) {
    expect(wrong.filter((text) => tokenStore.recognize(text))).toEqual([]);
    for (const { id, text } of [own, other]) expect(tokenStore.recognize(text)?.id).toBe(id);
  }
});
