import { expect, test } from 'vitest';
import { EraserSupport } from '../../src/peers/eraser-support.ts';

test('erasers: erasing waits until every peer has responded, and needs every engine to store them', () => {
  const erasers = new EraserSupport(() => ['b', 'c']);
  const expectSupport = (storesErasers: boolean) => () => erasers.expect({ storesErasers });
  erasers.record({ node: 'b', hasErasers: true });
  expect(expectSupport(true)).toThrow(expect.objectContaining({ details: { missing: ['c'] } }));
  erasers.record({ node: 'c' });
  expect(expectSupport(true)).toThrow('lacks storesErasers');
  erasers.record({ node: 'c', hasErasers: true });
  expect(expectSupport(true)).not.toThrow();
  expect(expectSupport(false)).toThrow('lacks storesErasers');
});
