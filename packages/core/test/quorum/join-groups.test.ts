import { expect, test } from 'vitest';
import { decodePacked, draftOf, encodeDrafts, itemsOf, LIMITS, MendlogError } from '../../src/index.ts';
import { joinGroups } from '../../src/quorum/writes/join-groups.ts';
import { refusedWrite } from '../../src/quorum/writes/write-request.ts';

const group = (partition: string, values: Iterable<string>, floor = 0) => ({
  partition,
  floor,
  drafts: Array.from(values, (value) => draftOf({ value: Buffer.from(value) })),
});
const join = (...groups: ReturnType<typeof group>[]) =>
  joinGroups(groups.flatMap((one) => decodePacked(encodeDrafts([one]))));
const written = (firstCounter: number) =>
  ({ ok: true, firstCounter, origin: 'o', acks: 2, level: 'QUORUM' }) as const;

test('joined groups: keep their order, and each gets its own counters or the shared error', () => {
  const { groups, split } = join(
    group('p', 'ab'),
    group('q', 'c'),
    group('p', 'd'),
    group('q', 'e'),
    group('p', 'f', 50),
  );
  const values = groups.map((one) =>
    Buffer.concat(Array.from(itemsOf(one), (draft) => draft.subarray(-1))).toString(),
  );
  expect(values).toEqual(['abd', 'ce', 'f']);
  const refused = refusedWrite(new MendlogError('UNAVAILABLE', 'no quorum'));
  expect(split([written(10), refused, written(51)])).toEqual([
    written(10),
    refused,
    written(12),
    refused,
    written(51),
  ]);
});

test('joined groups: stay within the limits of a commit', () => {
  const many = group('p', 'x'.repeat(LIMITS.batchRecordsMax / 2));
  const large = group('q', ['x'.repeat(0.4 * LIMITS.batchBytesTarget)]);
  const { groups } = join(many, many, many, large, large, large);
  expect(groups.map(({ ends }) => ends.length)).toEqual([
    LIMITS.batchRecordsMax,
    LIMITS.batchRecordsMax / 2,
    2,
    1,
  ]);
});
