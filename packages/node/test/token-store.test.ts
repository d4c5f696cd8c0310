// What a node keeps of tokens can be read when it starts again, and is on the disk when it says so.

import type { TokenEntry } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { tokenHandlers } from '../src/calls/tokens/handlers.js';
import { identityOf, OWNER } from '../src/replication/protocol/identity.js';
import type { RequestCaller } from '../src/replication/protocol/request-caller.js';
import { TokenEntryShape } from '../src/replication/protocol/token-schemas.js';
import { TokenStore, type TokenStoreOptions } from '../src/replication/tokens/token-store.js';

const nowMs = () => 1000;

function tokenStoreWith(keep: (tokens: readonly TokenEntry[]) => void): TokenStore {
  const peers = { self: 'n1', nodeIds: ['n1'], isAlive: () => true, onHeartbeat() {} };
  const log = { debug() {}, info() {}, warn() {} };
  const options = { peers, log, nowMs, kept: { tokens: [], keep } };
  return new TokenStore(options as unknown as TokenStoreOptions);
}

test('tokens: prefixes that are too long together are refused, and the file stays readable', async () => {
  let kept: readonly TokenEntry[] = [];
  const tokenStore = tokenStoreWith((tokens) => {
    kept = tokens;
  });
  const { create } = tokenHandlers(systemRuntime, tokenStore, nowMs);
  let identity = OWNER;
  const made = async (length: number) => {
    const caller = { identity } as unknown as RequestCaller;
    const { id } = await create({ name: 'a tenant', prefix: 'p'.repeat(length), read: ['*'] }, caller);
    const token = tokenStore.find(id);
    if (token !== undefined) identity = identityOf(token);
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
  const token: TokenEntry = {
    id: '3f9a0c12de5b',
    name: 'shop',
    hash: '0'.repeat(64),
    grants: { read: ['*'] },
    prefix: '',
    issuers: [],
    createdMs: 0,
    expiresMs: 2000,
    revoked: true,
  };
  expect(() => tokenStore.learn([token])).toThrow('the disk is full');
  isFull = false;
  tokenStore.learn([token]);
  expect(kept).toEqual([token]);
});
