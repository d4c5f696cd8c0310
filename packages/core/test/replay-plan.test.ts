// Replay planning: a problem with one hint must not block the others.
import { expect, test } from 'vitest';
import { hintOf } from '../src/conformance/hint-cases.js';
import { planReplay } from '../src/hints/replay-plan.js';
import { LIMITS } from '../src/limits.js';
import type { StoredHintBatch } from '../src/ports/store.js';

const policy = { expiryMs: 10_000, attemptsMax: 3, backoffMs: 100, backoffMaxMs: 250 };
const createdAtMs = 1000;

function hint(sequence: number, of: Partial<StoredHintBatch> = {}): StoredHintBatch {
  return { ...hintOf('n2', sequence), sequence, createdAtMs, ...of };
}

/** Sequence numbers: those that end, and those that go. */
function planned(
  hints: readonly StoredHintBatch[],
  { nowMs = createdAtMs, isTargetAlive = true, bytes = 1 } = {},
) {
  const { ended, due } = planReplay(hints, { nowMs, isTargetAlive, policy, bytesOf: () => bytes });
  return {
    ended: ended.map((one) => `${one.hint.sequence} ${one.as}`),
    due: due.map(({ sequence }) => sequence),
  };
}

test('replay plan: those that are due go together, in the order of writing', () => {
  expect(planned([hint(1), hint(2), hint(3)])).toEqual({ ended: [], due: [1, 2, 3] });
});

test('replay plan: what is over is ended, and those behind it go on', () => {
  const hints = [
    hint(1, { isDamaged: true }),
    hint(2, { createdAtMs: -9000 }),
    hint(3, { attempts: 3 }),
    hint(4),
  ];
  expect(planned(hints)).toEqual({ ended: ['1 damaged', '2 expired', '3 failed'], due: [4] });
});

test('replay plan: to a dead target nothing goes, and what is over ends all the same', () => {
  const hints = [hint(1, { isDamaged: true }), hint(2, { createdAtMs: -9000 }), hint(3), hint(4)];
  expect(planned(hints, { isTargetAlive: false })).toEqual({ ended: ['1 damaged', '2 expired'], due: [] });
});

test('replay plan: one that has failed goes alone, when its time has come', () => {
  const failed = hint(2, { attempts: 1, nextAttemptAtMs: createdAtMs + 100 });
  const hints = [hint(1), failed, hint(3)];
  expect(planned(hints).due).toEqual([1]);
  expect(planned(hints.slice(1)).due).toEqual([]);
  expect(planned(hints, { nowMs: createdAtMs + 100 }).due).toEqual([1]);
  expect(planned(hints.slice(1), { nowMs: createdAtMs + 100 }).due).toEqual([2]);
});

test('replay plan: as many as fit one message, and one at least (bytes, records)', () => {
  const hints = [hint(1), hint(2), hint(3)];
  expect(planned(hints, { bytes: LIMITS.batchBytesTarget / 2 }).due).toEqual([1, 2]);
  expect(planned(hints, { bytes: LIMITS.batchBytesTarget + 1 }).due).toEqual([1]);
  const counters = Array.from({ length: LIMITS.batchRecordsMax }, (_, i) => i + 1);
  expect(planned([hint(1, { groups: hintOf('n2', ...counters).groups }), hint(2)]).due).toEqual([1]);
});
