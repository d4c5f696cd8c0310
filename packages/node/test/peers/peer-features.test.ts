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
  const state = () => ({ has: features.has('b', 'hasRules'), isLacking: features.isLacking('hasRules') });
  expect(state()).toEqual({ has: false, isLacking: false });
  expect(() => features.expect('hasRules', 'a rule')).toThrow('not known of b');
  features.record(heartbeatOf('b', OWN_FEATURES));
  expect(state()).toEqual({ has: true, isLacking: false });
  features.expect('hasRules', 'a rule');
  features.record(heartbeatOf('b', { exchanges: true }));
  expect(state()).toEqual({ has: false, isLacking: true });
});

test.each([
  ['hasTokenPages', { hasAllTokens: false }, true],
  ['hasTokenPages', { tokens: 'digest' }, false],
  ['hasSafeWatermarks', { votes: true }, true],
  ['hasSafeWatermarks', { votes: false, hasSafeRecovery: true }, true],
  ['hasSafeWatermarks', { votes: false }, false],
] as const)('features: %s is inferred from %j as %s', (feature, fields, expected) => {
  const features = new PeerFeatures(() => ['b']);
  features.record(heartbeatOf('b', fields));
  expect(features.has('b', feature)).toBe(expected);
});
