// completeStore(), which fills in the optional members of a storage engine with defaults.

import { type Eraser, encodeFrame, eraserOf, keyRangeOf, type EngineStore as Store } from '@mendlog/core';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { expect, test } from 'vitest';
import { findErasers } from '../../core/src/extensions/retention/count-erasers.ts';
import { MEMORY_OPTIONS } from '../../core/test/support/memory-engine.ts';
import { frame, groupOf, version } from '../src/conformance/test-records.ts';

/** An engine with the required members only. */
function minimalEngine(): Store {
  const missing = { value: undefined };
  const optional = { handover: missing, listKeys: missing, deleteCatalogEntries: missing };
  return Object.freeze(Object.defineProperties(new MemoryStore(MEMORY_OPTIONS), optional));
}

test('complete store: an engine without optional members gets defaults that skip and hide nothing', async () => {
  const store = completeStore(minimalEngine());
  await store.apply([groupOf('p', [frame(1), frame(2)])], []);
  expect(store.supports).toEqual({
    handover: false,
    integrity: false,
    listKeys: false,
  });
  expect([store.changeTracking.takeChanged(), store.changeTracking.takeChanged()]).toEqual([['p'], ['p']]);
  expect([...store.usage.extents('p')]).toEqual([{ from: 1, to: 2, bytes: store.summary('p')?.bytes }]);
  expect(store.usage.skipOlder('p', 1, Number.MAX_SAFE_INTEGER)).toBe(1);
  expect(store.usage.skipKeyless('p', { from: 1, to: 2 })).toBe(1);
  expect([...store.oldestSegments('p', 1)]).toEqual([]);
  expect(store.integrity.damaged()).toEqual([]);
  await expect(store.deleteCatalogEntries(['p'])).resolves.toBeUndefined();
  expect(() => store.listKeys('p', keyRangeOf({ prefix: '', limit: 1 }))).toThrow('it lacks listKeys()');
});

test("complete store: the engine's own members are used, and a new store ID is seen", () => {
  const engine = new MemoryStore(MEMORY_OPTIONS);
  const store = completeStore(engine);
  expect(store.supports).toMatchObject({ handover: true, listKeys: true });
  expect(store.handover).toBe(engine.handover);
  Object.defineProperty(engine, 'storeId', { value: 'replaced' });
  expect(store.storeId).toBe('replaced');
});

test('complete store: erasers are found by reading, each once, although pages end within a counter', async () => {
  const store = completeStore(minimalEngine());
  const erasers = Array.from({ length: 9000 }, (_, i) =>
    encodeFrame({
      ...(eraserOf(frame(i + 1)) as Eraser),
      version: version(10_000 + Math.floor(i / 3), 1 + (i % 3)),
      timeMs: 1,
    }),
  );
  await store.apply([groupOf('p', [frame(9500), ...erasers])], []);
  const finding = findErasers(store, 'p', 1);
  let found = finding.next();
  while (found.done !== true) found = finding.next();
  expect(found.value.map(({ bytes }) => bytes)).toEqual(erasers.map(({ length }) => length));
});
