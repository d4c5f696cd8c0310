// The cache that decodes partition names in messages: it always returns the name that the bytes spell, whatever it
// has decoded before.
import { expect, test } from 'vitest';
import { NameTable } from '../../src/protocol/packed.ts';

test('name table: names match their bytes, even with far more names than slots', () => {
  const table = new NameTable();
  const encoder = new TextEncoder();
  for (let round = 0; round < 2; round++) {
    for (let i = 0; i < 20_000; i++) {
      const name = `orders-${i % 3 === 0 ? 'x'.repeat(i % 150) : ''}${i}`;
      const bytes = encoder.encode(`..${name}--`);
      expect(table.nameAt(bytes, 2, 2 + name.length)).toBe(name);
    }
  }
});

test.each([
  ['', 'nothing'],
  ['..', 'a folder'],
  ['a/b', 'a slash'],
  ['x'.repeat(201), 'too long'],
  ['caf\u00e9', 'not ASCII'],
])('name table: an invalid name is rejected every time (%j, %s)', (name) => {
  const table = new NameTable();
  const bytes = new TextEncoder().encode(name);
  for (let i = 0; i < 2; i++) {
    expect(() => table.nameAt(bytes, 0, bytes.length)).toThrow(
      expect.objectContaining({ code: 'BAD_REQUEST' }),
    );
  }
});
