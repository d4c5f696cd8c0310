/** Counts the outcomes of operations for a summary line. Conflicts are not failures, and appear only if there are any. */
import { type Operation, OUTCOMES } from './history-line.ts';

export function describeOutcomes(operations: readonly Operation[]): string {
  const others = operations.filter(({ condition }) => condition?.isConflict !== true);
  const counts = OUTCOMES.map((name) => `${others.filter(({ outcome }) => outcome === name).length} ${name}`);
  const conflicts = operations.length - others.length;
  return [...counts, ...(conflicts > 0 ? [`${conflicts} conflict`] : [])].join(', ');
}
