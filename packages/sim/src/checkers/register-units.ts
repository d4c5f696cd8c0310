/**
 * Groups a register's operations into units that are contiguous in a linearization.
 *
 * Written values are unique, so a put and the gets that returned its value are adjacent in every
 * linearization: the value cannot be read after the next write. They form one unit, which Gibbons and Korach
 * call a cluster ("Testing Shared Memories", SIAM J. Comput. 1997). Each delete and each get that found
 * nothing is a separate unit, because any delete may explain any such get.
 */
import type { Operation } from '../history/history-line.ts';

/** An operation and the interval in which it may have taken effect. */
export interface Interval {
  readonly operation: Operation;
  readonly start: number;
  /**
   * When the operation ended. Infinity if its outcome is unknown: it takes effect any time after its start, or never.
   */
  readonly end: number;
}

export interface Unit {
  readonly kind: 'put' | 'delete' | 'absence';
  /** The unit's operations in linearization order: the write, then the reads. */
  readonly members: readonly Interval[];
  /** The earliest end of any member. The unit precedes everything that starts later. */
  readonly end: number;
  /** The latest start of any member. The unit follows everything that ended earlier. */
  readonly start: number;
}

export interface RegisterUnits {
  readonly puts: readonly Unit[];
  readonly deletes: readonly Unit[];
  /** Gets that found nothing. */
  readonly absences: readonly Unit[];
}

/** Returns the intervals of successful gets and of writes that may have taken effect. */
export function intervalsOf(operations: readonly Operation[]): Interval[] {
  return operations
    .filter(({ op, outcome }) => (op === 'get' ? outcome === 'ok' : outcome !== 'fail'))
    .map((operation) => ({
      operation,
      start: operation.start,
      end: operation.outcome === 'ok' && operation.end !== null ? operation.end : Number.POSITIVE_INFINITY,
    }));
}

/** Returns undefined if a get fits no linearization, because no put of its value began before it ended. */
export function unitsOf(intervals: readonly Interval[]): RegisterUnits | undefined {
  const ofKind = (op: Operation['op']) => intervals.filter(({ operation }) => operation.op === op);
  const deletes = ofKind('delete').map((interval) => unitOf('delete', [interval]));
  const gets = ofKind('get');
  const absences = gets
    .filter(({ operation }) => operation.value === null)
    .map((interval) => unitOf('absence', [interval]));
  const found = gets.filter(({ operation }) => operation.value !== null);
  const readsOf = Map.groupBy(found, ({ operation }) => operation.value);
  const puts: Unit[] = [];
  for (const put of ofKind('put')) {
    const reads = readsOf.get(put.operation.value) ?? [];
    readsOf.delete(put.operation.value);
    if (reads.some(({ end }) => end < put.start)) return undefined;
    // An unobserved put with an unknown outcome adds no constraint: it may never have happened.
    if (reads.length > 0 || put.end !== Number.POSITIVE_INFINITY) puts.push(unitOf('put', [put, ...reads]));
  }
  return readsOf.size === 0 ? { puts, deletes, absences } : undefined;
}

/** Builds a unit. Its reads are sorted by start time, which preserves their real-time order. */
function unitOf(kind: Unit['kind'], members: readonly Interval[]): Unit {
  const [write, ...reads] = members;
  let end = Number.POSITIVE_INFINITY;
  let start = 0;
  for (const member of members) {
    end = Math.min(end, member.end);
    start = Math.max(start, member.start);
  }
  const ordered = write === undefined ? [] : [write, ...reads.sort((a, b) => a.start - b.start)];
  return { kind, members: ordered, end, start };
}
