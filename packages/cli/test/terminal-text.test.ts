// Stored text cannot control the terminal, and escaped JSON keeps its meaning.
import { expect, test } from 'vitest';
import { rawValue, shownValue, valueForPerson } from '../src/records/shown-value.ts';
import { safeJson, safeText } from '../src/terminal/terminal-text.ts';

const ALL_LOW = String.fromCodePoint(...Array.from({ length: 0x100 }, (_, code) => code));
const TURNED = 'a\u202eb\u2066c\u200f\u061c\u2028';
const ACTING = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

test.each([ALL_LOW, TURNED])('terminal: no control character reaches the output (%j)', (text) => {
  expect(safeText(text)).not.toMatch(ACTING);
  const json = safeJson(JSON.stringify(text));
  expect(json).not.toMatch(ACTING);
  expect(JSON.parse(json)).toBe(text);
  const stored = Buffer.from(JSON.stringify({ text }));
  expect(valueForPerson(stored)).not.toMatch(ACTING);
});

test.each([
  ['"text"', { json: '"text"', text: 'text' }, 'text'],
  ['{\n  "a": 12345678901234567890\r\n}\n', { json: '{   "a": 12345678901234567890  }' }, undefined],
  ['no "JSON"\\', { json: '"no \\"JSON\\"\\\\"', text: 'no "JSON"\\' }, 'no "JSON"\\'],
  ['', { json: '""', text: '' }, ''],
])('values: a value is printed on one line with its content preserved (%j)', (stored, shown, raw) => {
  expect(shownValue(Buffer.from(stored))).toMatchObject(shown);
  expect(rawValue(Buffer.from(stored))).toBe(raw ?? shown.json);
});

test('values: binary values are printed as base64, and unchanged in raw output', () => {
  const bytes = Buffer.of(0xff, 0x00);
  expect(shownValue(bytes)).toEqual({ base64: '/wA=' });
  expect(rawValue(bytes)).toBe(bytes);
});
