// The quick check for duplicate JSON keys, against the full search.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { duplicateKeyOf, mayRepeatKey } from '../../src/common/json-problems.ts';

const space = fc.constantFrom('', '', '', ' ', '\n', '\t');
const text = fc
  .string({ unit: fc.constantFrom('a', '"', '\\', ':', ' '), maxLength: 3 })
  .map((s) => JSON.stringify(s));
const { object } = fc.letrec<{ value: string; object: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    text,
    text,
    fc.constant('1'),
    tie('object'),
    tie('object').map((one) => `[${one}]`),
  ),
  object: fc
    .array(fc.tuple(text, space, fc.constant(':'), space, tie('value')), { maxLength: 4 })
    .map((members) => `{${members.map((parts) => parts.join(''))}}`),
}));

test('duplicate keys: the quick check never rules out a text that has one', async () => {
  const seen = { duplicates: 0, ruledOut: 0 };
  await fc.assert(
    fc.property(object, (json) => {
      const [hasDuplicate, mayHave] = [
        duplicateKeyOf(json) !== undefined,
        mayRepeatKey(json, JSON.parse(json)),
      ];
      seen.duplicates += Number(hasDuplicate);
      seen.ruledOut += Number(!mayHave);
      return mayHave || !hasDuplicate;
    }),
    { numRuns: 3000 },
  );
  expect(Math.min(seen.duplicates, seen.ruledOut)).toBeGreaterThan(100);
});
