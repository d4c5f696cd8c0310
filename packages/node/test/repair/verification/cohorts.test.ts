// Cohorts against a plain map with a state for each partition.
import { expect, test } from 'vitest';
import { type CohortState, Cohorts } from '../../../src/repair/verification/cohorts.ts';

test('cohorts: keep the state of each partition, in as few groups as there are states', () => {
  const cohorts = new Cohorts();
  const oracle = new Map<string, { sinceMs: number; state: CohortState }>();
  const later = (state: CohortState) => ({ ...state, verifiedAtMs: Math.min(3, state.verifiedAtMs + 1) });
  for (let step = 1; step <= 400; step++) {
    const partition = `p${(step * step) % 23}`;
    const changed = step % 7 === 0 ? [...oracle.keys()] : step % 3 === 0 ? [partition] : undefined;
    if (changed !== undefined) {
      if (step % 7 === 0) cohorts.changeAll(later);
      else cohorts.change(changed, later);
      for (const one of changed.flatMap((name) => oracle.get(name) ?? [])) one.state = later(one.state);
    } else if (step % 5 === 0) {
      cohorts.delete(partition);
      oracle.delete(partition);
    } else {
      const state = { replicas: ['a'], verifiedAtMs: 0, isConfirmed: false };
      cohorts.put({ partition, floor: 0, sinceMs: step }, state);
      oracle.set(partition, { sinceMs: step, state });
    }
    const entries = cohorts.entries.values();
    expect(
      new Map(entries.map(({ partition, sinceMs, cohort }) => [partition, { sinceMs, state: cohort.state }])),
    ).toEqual(oracle);
    const groups = Map.groupBy(oracle.values(), ({ state }) => state.verifiedAtMs);
    expect(Array.from(cohorts.oldest(), ([state, sinceMs]) => [state.verifiedAtMs, sinceMs]).sort()).toEqual(
      Array.from(groups, ([atMs, group]) => [atMs, Math.min(...group.map(({ sinceMs }) => sinceMs))]).sort(),
    );
  }
});
