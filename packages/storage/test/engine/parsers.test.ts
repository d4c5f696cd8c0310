// The block store's parsers on damaged and random input.
import { encodeFrame, packItems } from '@mendlog/core';
import { frame, version } from '@mendlog/test-support/records';
import { hex, tagOfFrame } from '@mendlog/test-support/store-digests';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { joinHeaders, splitHeaders } from '../../src/engine/blocks/header-prediction.ts';
import { encodeRaw, RAW_ENCODING } from '../../src/engine/blocks/raw-encoding.ts';
import { buildFilter, mayHaveToken } from '../../src/engine/blocks/token-filter.ts';
import { encodeCommit, journalTitle, scanJournal } from '../../src/engine/journal/journal-format.ts';

const anyFrame = fc
  .tuple(
    fc.maxSafeNat(),
    fc.maxSafeNat(),
    fc.uint8Array(),
    fc.oneof(
      fc.constant({}),
      fc.record({ key: fc.string({ minLength: 1 }) }),
      fc.record({
        append: fc.record({ id: fc.uint8Array({ minLength: 16, maxLength: 16 }), attempt: fc.nat(255) }),
      }),
    ),
  )
  .map(([counter, timeMs, value, keyed]) =>
    encodeFrame({ version: version(counter, timeMs), timeMs, value, ...keyed }),
  );
const anyFrames = fc.array(anyFrame, { minLength: 1 }).map((frames) => packItems('p', frames));

function flipped(bytes: Uint8Array, bit: number) {
  const copy = Buffer.from(bytes);
  const at = (bit >> 3) % copy.length;
  copy.writeUInt8(copy.readUInt8(at) ^ (1 << (bit & 7)), at);
  return copy;
}

test('header prediction: arbitrary frames round-trip byte for byte', async () => {
  await fc.assert(
    fc.property(anyFrames, ({ bytes, ends }) => {
      expect(joinHeaders(splitHeaders({ bytes, ends }), ends.length, bytes.length)).toEqual({ bytes, ends });
    }),
  );
});

test('header prediction: damaged input is refused, or gives frames of the stated size', async () => {
  await fc.assert(
    fc.property(anyFrames, fc.array(fc.nat(), { minLength: 1 }), fc.nat(2), (frames, bits, cut) => {
      const damaged = bits.reduce<Uint8Array>(flipped, splitHeaders(frames));
      let outcome: unknown;
      try {
        outcome = joinHeaders(damaged.subarray(cut), frames.ends.length, frames.bytes.length).ends.at(-1);
      } catch (error) {
        outcome = (error as { code?: string }).code;
      }
      expect([frames.bytes.length, 'MALFORMED']).toContain(outcome);
    }),
    { numRuns: 300 },
  );
});

test('raw block: a flipped bit loses at most one record and never alters one', () => {
  const frames = [frame(1, 'one'), frame(2), frame(3, 'three')];
  const packed = packItems('p', frames);
  const hashed = { ...packed, tags: Buffer.concat(frames.map((one) => tagOfFrame('p', one))) };
  const stored = Buffer.concat(encodeRaw([{ frames: hashed, from: 0, to: 3 }], 7).chunks);
  const read = (bytes: Buffer, id = 7) => {
    const opened = RAW_ENCODING.open?.({
      id,
      records: 3,
      frameBytes: packed.bytes.length,
      read: (offset, length) => bytes.subarray(offset, offset + length),
      readVerified: () => undefined,
      hash: (one) => tagOfFrame('p', one.bytes),
    });
    return frames.map((expected, place) => {
      const found = opened?.frame(place);
      return found === undefined ? 'corrupt' : hex(found) === hex(expected) ? '' : 'wrong';
    });
  };
  const outcomes = new Set(
    Array.from({ length: 8 * stored.length }, (_, bit) => read(flipped(stored, bit)).join('')),
  );
  expect([...outcomes].sort()).toEqual(['', 'corrupt']);
  expect(read(stored, 8)).toEqual(['corrupt', 'corrupt', 'corrupt']);
});

test('journal: every flipped bit and truncation is harmless or detected', () => {
  const layout = { salt: 0x0102_0304, pageBytes: 64 };
  const commands = [Buffer.alloc(40, 1), Buffer.alloc(5, 2)];
  const file = Buffer.concat([
    Buffer.concat([journalTitle(layout)], 64),
    ...commands.flatMap((one, i) => encodeCommit(i + 1, [one], layout)),
    Buffer.alloc(128),
  ]);
  const outcomeOf = (bytes: Buffer) => {
    const { commits, broken, isWhole } = scanJournal(bytes, 0, layout);
    if (commits.some((one) => !commands[one.sequence - 1]?.equals(one.commands))) return 'wrong';
    const missing = [1, 2].filter((wanted) => !commits.some(({ sequence }) => sequence === wanted));
    if (missing.length === 0) return 'harmless';
    return !isWhole || missing.every((sequence) => broken.flat().includes(sequence)) ? 'noticed' : 'silent';
  };
  const outcomes = new Set([
    ...Array.from({ length: 8 * file.length }, (_, bit) => outcomeOf(flipped(file, bit))),
    ...Array.from(file, (_, length) => outcomeOf(file.subarray(0, length))),
  ]);
  expect([...outcomes].sort()).toEqual(['harmless', 'noticed']);
});

test('token filter: has no false negatives and few false positives', () => {
  const hashes = Uint32Array.from({ length: 11_000 }, (_, i) => Math.imul(i + 1, 0x9e37_79b1));
  const filter = buildFilter(hashes.subarray(0, 1000), 128 * 1024);
  const found = hashes.filter((hash) => mayHaveToken(filter, hash));
  expect(found.subarray(0, 1000)).toEqual(hashes.subarray(0, 1000));
  expect(found.length).toBeLessThan(1050);
});
