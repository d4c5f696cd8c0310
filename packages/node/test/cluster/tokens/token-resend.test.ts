// A gateway resends a token revocation until the node has it. After a restore, the gateway may be the last process
// that knows of it.
import { MendlogError } from '@mendlog/core';
import type { TokenEntry } from '@mendlog/core/cluster';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { TokenStore } from '../../../src/cluster/tokens/token-store.ts';
import { TokenSync } from '../../../src/cluster/tokens/token-sync.ts';
import { silentLog } from '../../../src/common/log.ts';
import { MembershipView } from '../../../src/peers/membership-view.ts';
import type { Peers } from '../../../src/peers/peer-heartbeats.ts';

const TOKEN = {
  id: '0'.repeat(12),
  name: 'leaked',
  hash: '0'.repeat(64),
  grants: {},
  prefix: '',
  issuers: [],
  createdMs: 0,
  expiresMs: 10_000,
  revoked: false,
};

function storeOf(token: TokenEntry) {
  const store = new TokenStore({ clocks: { stampMs: () => 2000, ownTrustedMs: () => 2000 } });
  store.merge([token]);
  return store;
}

test('tokens: a gateway repeats a revocation until the node has it, and then stops', async () => {
  const node = storeOf(TOKEN);
  let sent = 0;
  let onHeartbeat = (..._: unknown[]) => {};
  const peer = {
    tokenSummary: { query: async () => ({ digest: node.digest, summary: node.summary, isComplete: true }) },
    learnTokens: {
      async mutate({ tokens }: { tokens: TokenEntry[] }) {
        if (++sent === 1) throw new MendlogError('CONNECTION_LOST', 'the first attempt is lost');
        node.learn(tokens);
      },
    },
  };
  const sync = new TokenSync({
    runtime: systemRuntime,
    log: silentLog,
    tokens: storeOf({ ...TOKEN, revoked: true, revokedMs: 1000 }),
    peers: {
      self: 'gateway',
      view: new MembershipView({
        runtime: systemRuntime,
        self: 'gateway',
        nodes: new Map([['n1', '']]),
        replicationFactor: 1,
      }),
      nodeIds: ['n1'],
      voters: ['n1'],
      isAlive: () => true,
      connectionTo: () => ({ call: { peer } }),
      onHeartbeat(listener: typeof onHeartbeat) {
        onHeartbeat = listener;
      },
    } as unknown as Peers,
  });
  for (let i = 0; i < 5; i++) {
    onHeartbeat('n1', { tokens: node.digest, hasAllTokens: true }, systemRuntime.now());
    await sync.settled();
  }
  expect({ revoked: node.entryOf(TOKEN.id)?.revoked, sent }).toEqual({ revoked: true, sent: 2 });
});
