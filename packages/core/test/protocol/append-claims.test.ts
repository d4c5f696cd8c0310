// Encoding and merging of append claims: the attempt and version that replicas remember for a retried append after
// its record is trimmed.
import * as fc from 'fast-check';
import { afterEach, expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import {
  type AppendClaim,
  findAppendClaim,
  mergeAppendClaims,
  packAppendClaims,
  unpackAppendClaims,
} from '../../src/protocol/append-claims.ts';
import { hex, version } from '../support/bytes.ts';

const { retriedAppendsMax } = LIMITS;
afterEach(() => void Object.assign(LIMITS, { retriedAppendsMax }));

const idOf = (number: number) => new Uint8Array(16).fill(number, 12);
const anyClaim = fc
  .record({ number: fc.nat(20), attempt: fc.nat(3), counter: fc.integer({ min: 1, max: 50 }) })
  .map(
    ({ number, attempt, counter }): AppendClaim => ({ id: idOf(number), attempt, version: version(counter) }),
  );
const anyClaims = fc.array(anyClaim, { maxLength: 30 });

test('append claims: merging keeps the highest claim of each key', async () => {
  await fc.assert(
    fc.property(anyClaims, anyClaims, (some, others) => {
      const all = packAppendClaims([...some, ...others]);
      expect(mergeAppendClaims(packAppendClaims(some), packAppendClaims(others))).toEqual(all);
      expect(mergeAppendClaims(packAppendClaims(others), packAppendClaims(some))).toEqual(all);
      const ids = unpackAppendClaims(all).map(({ id }) => hex(id));
      expect(ids).toEqual([...new Set([...some, ...others].map(({ id }) => hex(id)))].sort());
      for (let number = 0; number <= 21; number++) {
        const ofKey = [...some, ...others].filter(({ id }) => hex(id) === hex(idOf(number)));
        const rank = ({ attempt, version: { counter } }: AppendClaim) => attempt * 100 + counter;
        const [highest] = ofKey.sort((a, b) => rank(b) - rank(a));
        expect(findAppendClaim(all, idOf(number))).toEqual(highest);
      }
    }),
  );
});

test('append claims: the lowest keys are evicted once the limit is exceeded (kept=5)', () => {
  Object.assign(LIMITS, { retriedAppendsMax: 5 });
  const claims = Array.from({ length: 9 }, (_, i) => ({ id: idOf(i), attempt: 1, version: version(9 - i) }));
  const kept = unpackAppendClaims(packAppendClaims(claims));
  expect(kept.map(({ id }) => hex(id))).toEqual([4, 5, 6, 7, 8].map((number) => hex(idOf(number))));
});

test('append claims: a truncated list is MALFORMED', () => {
  const packed = packAppendClaims([{ id: idOf(1), attempt: 1, version: version(1) }]);
  expect(() => unpackAppendClaims(packed.subarray(1))).toThrow(
    expect.objectContaining({ code: 'MALFORMED' }),
  );
});
