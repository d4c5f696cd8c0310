// A local cluster confirms a token from its nodes' files only if no revocation can have been acknowledged.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TokenEntry } from '@mendlog/core/cluster';
import { type StoredTokens, saveTokens } from '@mendlog/storage/data-dir';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { isStoredAsValid } from '../src/local-cluster/stored-tokens.ts';

const issuer: TokenEntry = {
  id: 'a'.repeat(12),
  name: 'operator',
  hash: '0'.repeat(64),
  grants: { operate: true },
  prefix: '',
  issuers: [],
  createdMs: 0,
  expiresMs: Date.UTC(2200, 0),
  revoked: false,
};
const token = { ...issuer, id: 'b'.repeat(12), issuers: [issuer.id] };
const FILES: Record<string, StoredTokens> = {
  valid: { tokens: [issuer, token], isPartial: false },
  partial: { tokens: [issuer, token], isPartial: true },
  unknown: { tokens: [issuer], isPartial: false },
  expired: { tokens: [issuer, { ...token, expiresMs: 1 }], isPartial: false },
  revoked: { tokens: [issuer, { ...token, revoked: true }], isPartial: false },
  orphaned: { tokens: [{ ...issuer, revoked: true }, token], isPartial: false },
};

test.each([
  ['valid valid missing', true],
  ['valid revoked revoked', false],
  ['valid orphaned orphaned', false],
  ['valid revoked partial', false],
  ['valid unknown missing', false],
  ['expired expired expired', false],
])('stored tokens: %s', (states, isValid) => {
  using folder = temporaryFolder();
  const dataDirs = states.split(' ').map((state, i) => {
    const dataDir = join(folder.path, `${i}`);
    mkdirSync(dataDir);
    if (FILES[state]) saveTokens(dataDir, FILES[state]);
    return dataDir;
  });
  expect(isStoredAsValid(token.id, dataDirs)).toBe(isValid);
});
