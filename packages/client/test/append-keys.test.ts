// Append keys are version 7 UUIDs that ascend regardless of the clock.

import { AppendKeys, appendKeyOf, decodeItems, encodeDraft, encodeDrafts } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';

const NOW_MS = Date.UTC(2026, 10, 26);
const hex = (key: Uint8Array) => Buffer.from(key).toString('hex');
const msOf = (key: Uint8Array) => Buffer.from(key).readUIntBE(0, 6);

function expectAscending(keys: readonly Uint8Array[]): void {
  const texts = keys.map(hex);
  expect(texts).toEqual([...texts].sort());
  expect(new Set(texts).size).toBe(texts.length);
  // Version 7, and the variant of RFC 9562.
  for (const text of texts) expect(text).toMatch(/^[0-9a-f]{12}7[0-9a-f]{3}[89ab][0-9a-f]{15}$/);
}

test('append keys: a partition gets consecutive keys for 30 seconds, regardless of other partitions', () => {
  const generator = new AppendKeys(systemRuntime);
  const pairs = Array.from({ length: 1500 }, (_, ms) =>
    ['a', 'b'].map((name) => generator.make(NOW_MS + 30 * ms, name)),
  );
  const keys = pairs.map(([key]) => key as Uint8Array);
  expectAscending(keys);
  expect(new Set(keys.map(msOf))).toEqual(new Set([NOW_MS, NOW_MS + 30_000]));
  expect(keys.map((key) => Buffer.from(key).readUInt16BE(6) & 0xfff)).toEqual(keys.map((_, i) => i % 1000));
  expect(new Set(pairs.flat().map(hex)).size).toBe(3000);
});

test('append keys: keys keep ascending after many other partitions have evicted the cached runs', () => {
  const generator = new AppendKeys(systemRuntime);
  const first = generator.make(NOW_MS, 'a');
  for (let i = 0; i < 8192; i++) generator.make(NOW_MS, `other ${i}`);
  const second = generator.make(NOW_MS, 'a');
  expectAscending([first, second]);
  expect(msOf(second)).toBe(NOW_MS + 1);
});

test('append keys: a counter overflow continues in the next millisecond', () => {
  const generator = new AppendKeys(systemRuntime);
  const keys = Array.from({ length: 20_000 }, () => generator.make(NOW_MS));
  expectAscending(keys);
  expect(msOf(keys.at(-1) as Uint8Array)).toBeLessThanOrEqual(NOW_MS + 10);
});

test('append keys: keys keep ascending when the clock moves backwards', () => {
  const generator = new AppendKeys(systemRuntime);
  expectAscending([NOW_MS, NOW_MS - 60_000, NOW_MS - 60_000, NOW_MS + 1].map((ms) => generator.make(ms)));
});

test('append keys: keys of two processes differ', () => {
  const [a, b] = [new AppendKeys(systemRuntime), new AppendKeys(systemRuntime)];
  const keys = Array.from({ length: 1000 }, () => [a.make(NOW_MS), b.make(NOW_MS)]).flat();
  expect(new Set(keys.map(hex)).size).toBe(2000);
});

test('append keys: drafts that share the key of a run are encoded with their own keys', () => {
  const generator = new AppendKeys(systemRuntime);
  const value = Uint8Array.of(1, 2);
  const drafts = Array.from({ length: 4096 }, () => generator.draft(NOW_MS, 'a', value));
  expect(new Set(drafts.map(({ keyPart }) => keyPart)).size).toBe(1);
  const keys = drafts.map(appendKeyOf);
  expectAscending(keys);
  expect(decodeItems(encodeDrafts([{ partition: 'a', drafts, floor: 0 }])).map(hex)).toEqual(
    keys.map((id) => hex(encodeDraft({ value, append: { id, attempt: 0 } }))),
  );
});
