/**
 * Finds a linearization of one register's operations, or shows that none exists.
 *
 * The search of Wing and Gong ("Testing and Verifying Concurrent Objects", JPDC 1993), which Lowe refined
 * with just-in-time linearization and memoised states, tries each enabled operation and backtracks. It is
 * exponential in the number of concurrent operations. A register with unique values needs no backtracking,
 * because each step has a safe choice: if the remaining operations have a linearization, they have one that
 * starts with that choice. A unit (see register-units.ts) is enabled if no other remaining unit ended before
 * it starts, and then stays enabled. The first rule that applies is used:
 *
 *   1. The register is absent, and a get that found nothing is enabled. It changes nothing, so it can move to the
 *      front of any order. When no such get is enabled, every order begins with a write.
 *   2. A put is enabled together with all the gets of its value. They are always adjacent, and a write or
 *      nothing follows them; so they can move in front of the order's first write.
 *      A put whose gets are not all enabled cannot come first: what ended before the last of them started would
 *      have to come in between.
 *   3. A delete is enabled. Every order now begins with a delete. Whichever it is, it can change places with the
 *      enabled one that ends first. A delete with an unknown outcome ends last and may be omitted.
 *
 * If no rule applies, the history is not linearizable. Either verdict takes O(n log n) for n operations of
 * bounded concurrency, so no search budget is needed. The tests compare the result with an exhaustive search
 * on small histories and with Lowe's search on longer ones.
 */
import { type Interval, type Unit, unitsOf } from './register-units.ts';
import { Deletes, UnitQueue } from './unit-queues.ts';

export interface RegisterOrder {
  readonly linearizable: boolean;
  /** A linearization of all operations, or of as many as the rules could place. */
  readonly order: readonly Interval[];
}

/** Searches for a linearization of one register's operations. The register is absent before its first write. */
export function orderRegister(intervals: readonly Interval[]): RegisterOrder {
  const units = unitsOf(intervals);
  if (units === undefined) return { linearizable: false, order: [] };
  const { puts, deletes, absences } = units;
  const taken = new Set<Unit>();
  const ended = [...puts, ...deletes, ...absences].filter(({ end }) => end !== Number.POSITIVE_INFINITY);
  const left = new UnitQueue(ended, 'end', taken);
  const putQueue = new UnitQueue(puts, 'start', taken);
  const absenceQueue = new UnitQueue(absences, 'start', taken);
  const deleteQueue = new Deletes(deletes);
  const order: Interval[] = [];
  let absent = true;
  for (;;) {
    const first = left.first();
    if (first === undefined) return { linearizable: true, order };
    const unit: Unit | undefined =
      (absent ? absenceQueue.enabled(first.end) : undefined) ??
      putQueue.enabled(first.end) ??
      // The unit that ends first waits only for the other units.
      (first.kind === 'put' && first.start <= left.secondEnd() ? first : undefined) ??
      deleteQueue.takeEnabled(first.end);
    if (unit === undefined) return { linearizable: false, order };
    taken.add(unit);
    order.push(...unit.members);
    absent = unit.kind !== 'put';
  }
}
