// Replay planning: a problem with one hint must not block the others.
import { expect, test } from 'vitest';
import { hintOf } from '../../../engine/src/conformance/hint-cases.ts';
import type { StoredHintBatch } from '../../src/ports/store.ts';
import { planReplay } from '../../src/repair/hints/replay-plan.ts';

const policy = { expiryMs: 10_000, attemptsMax: 3, backoffMs: 100, backoffMaxMs: 250 };
const createdAtMs = 1000;

function hint(sequence: number, of: Partial<StoredHintBatch> = {}): StoredHintBatch {
  return { ...hintOf('n2', sequence), sequence, createdAtMs, ...of };
}

/** Sequence numbers: the hints to discard, and the hints to send. */
function planned(hints: readonly StoredHintBatch[], { nowMs = createdAtMs, isTargetAlive = true } = {}) {
  const { ended, due } = planReplay(hints, { nowMs, isTargetAlive, policy });
  return {
    ended: ended.map((one) => `${one.hint.sequence} ${one.as}`),
    due: due.map(({ sequence }) => sequence),
  };
}

test('replay plan: due hints are batched in write order', () => {
  expect(planned([hint(1), hint(2), hint(3)])).toEqual({ ended: [], due: [1, 2, 3] });
});

test('replay plan: expired and failed hints are discarded without blocking later ones', () => {
  const hints = [
    hint(1, { isDamaged: true }),
    hint(2, { createdAtMs: -9000 }),
    hint(3, { attempts: 3 }),
    hint(4),
  ];
  expect(planned(hints)).toEqual({ ended: ['1 damaged', '2 expired', '3 failed'], due: [4] });
});

test('replay plan: nothing is sent to a dead target, but its expired hints are still discarded', () => {
  const hints = [hint(1, { isDamaged: true }), hint(2, { createdAtMs: -9000 }), hint(3), hint(4)];
  expect(planned(hints, { isTargetAlive: false })).toEqual({ ended: ['1 damaged', '2 expired'], due: [] });
});

test('replay plan: a hint that failed before is retried alone once it is due', () => {
  const failed = hint(2, { attempts: 1, nextAttemptAtMs: createdAtMs + 100 });
  const hints = [hint(1), failed, hint(3)];
  expect(planned(hints).due).toEqual([1]);
  expect(planned(hints.slice(1)).due).toEqual([]);
  expect(planned(hints, { nowMs: createdAtMs + 100 }).due).toEqual([1]);
  expect(planned(hints.slice(1), { nowMs: createdAtMs + 100 }).due).toEqual([2]);
});
