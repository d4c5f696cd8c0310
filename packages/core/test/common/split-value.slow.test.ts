import { expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { partsOf } from '../../src/common/split-value.ts';

const textsOf = (text: string): string[] =>
  partsOf(Buffer.from(text)).map((part) => {
    expect(part.length).toBeLessThanOrEqual(LIMITS.valueBytesMax);
    return new TextDecoder('utf-8', { fatal: true }).decode(part);
  });

test.each(['é€', String.raw`\\\"\n`, String.raw`\ud83d\ude00`])(
  'long values: each part of a JSON object has all its fields, wherever the cut falls in %s',
  (unit) => {
    for (let shift = 0; shift < 12; shift++) {
      const body = 'x'.repeat(shift) + unit.repeat(Math.ceil(1_200_000 / Buffer.byteLength(unit)));
      const parts = textsOf(`{"user":"a\\"nn","body":"${body}","id":12345678901234567890}`);
      expect(parts).toHaveLength(2);
      for (const part of parts) expect(part.endsWith('","id":12345678901234567890}')).toBe(true);
      const events = parts.map((part) => JSON.parse(part));
      for (const { user, body } of events)
        expect([user, /\p{Surrogate}/u.test(body)]).toEqual(['a"nn', false]);
      expect(events.map(({ body }) => body).join('') === JSON.parse(`"${body}"`)).toBe(true);
    }
  },
);

test.each([
  ['text', `x${'é'.repeat(1_100_000)}`],
  ['an object of short values', `{"n":[${'1,'.repeat(600_000)}1]}`],
  ['an unclosed string', `{"n":"${'x'.repeat(1_100_000)}}`],
])('long values: %s is cut between characters, and keeps its bytes', (_, text) => {
  const parts = textsOf(text);
  expect(parts.length).toBeGreaterThan(1);
  expect(parts.join('') === text).toBe(true);
});
