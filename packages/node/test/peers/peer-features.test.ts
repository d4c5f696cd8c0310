import { expect, test } from 'vitest';
import { PeerFeatures } from '../../src/peers/peer-features.js';
import { OWN_FEATURES } from '../../src/protocol/features.js';
import type { Heartbeat } from '../../src/protocol/heartbeat-messages.js';

function heartbeatOf(node: string, fields: Partial<Heartbeat>): Heartbeat {
  return { node, catalog: new Uint8Array(), votes: true, ...fields } as Heartbeat;
}

test('features: the released flags are still announced', () => {
  expect(OWN_FEATURES).toMatchObject({
    exchanges: true,
    hasSafeRecovery: true,
    hasConsumers: true,
    hasRestrictions: true,
    hasQueries: true,
    hasRules: true,
    hasSearchBatches: true,
    hasOffers: true,
  });
});

test('features: a peer is unknown until it responds, and then follows upgrades and downgrades', () => {
  const features = new PeerFeatures(() => ['b']);
  const state = () => ({ has: features.has('b', 'hasWipes'), isLacking: features.isLacking('hasWipes') });
  expect(state()).toEqual({ has: false, isLacking: false });
  expect(() => features.expect('hasWipes', 'erasing')).toThrow('not known of b');
  features.record(heartbeatOf('b', OWN_FEATURES));
  expect(state()).toEqual({ has: true, isLacking: false });
  features.expect('hasWipes', 'erasing');
  features.record(heartbeatOf('b', { hasOffers: true }));
  expect(state()).toEqual({ has: false, isLacking: true });
});
