/**
 * The result of a check: its invariant, how much it checked and the violations it found. All violations are
 * counted but only the first few are kept, because a broken cluster violates an invariant thousands of times.
 */
import { formatVersion } from '@mendlog/core';
import type { Operation } from '../history/history-line.ts';

/** The ID of an invariant that a history check covers. docs/internals/invariants.md defines them. */
export type Invariant = 'I3' | 'I4' | 'I5' | 'I6' | 'I9' | 'I10' | 'I40' | 'I44';

export interface Violation {
  readonly partition: string;
  /** The affected key, or null if the violation does not concern a single key. */
  readonly key: string | null;
  /** A one-sentence description. */
  readonly message: string;
  /** The conflicting operations. */
  readonly operations: readonly Operation[];
}

export interface CheckReport<Found extends Violation = Violation> {
  readonly invariant: Invariant;
  readonly check: string;
  /** The number of operations or final-read records checked. */
  readonly checked: number;
  /** The number of operations skipped because the history lacks the data to check them. */
  readonly unchecked: number;
  readonly violationCount: number;
  /** The first VIOLATIONS_KEPT_MAX violations. */
  readonly violations: readonly Found[];
}

export const VIOLATIONS_KEPT_MAX = 10;

/** Collects the violations of one check. */
export class ReportBuilder<Found extends Violation = Violation> {
  readonly #invariant: Invariant;
  readonly #check: string;
  readonly #kept: Found[] = [];
  #count = 0;
  checked = 0;
  unchecked = 0;

  constructor(invariant: Invariant, check: string) {
    this.#invariant = invariant;
    this.#check = check;
  }

  /** Counts a violation. Calls `violation` only if the result is kept, because explaining one can be expensive. */
  found(violation: () => Found): void {
    this.#count += 1;
    if (this.#kept.length < VIOLATIONS_KEPT_MAX) this.#kept.push(violation());
  }

  /** Counts a violation that has no operations to show. */
  foundIn(this: ReportBuilder, partition: string, key: string | null, message: string): void {
    this.found(() => ({ partition, key, message, operations: [] }));
  }

  report(): CheckReport<Found> {
    return {
      invariant: this.#invariant,
      check: this.#check,
      checked: this.checked,
      unchecked: this.unchecked,
      violationCount: this.#count,
      violations: [...this.#kept],
    };
  }
}

const VALUE_SHOWN_MAX = 40;

export function describeValue(value: string | null): string {
  if (value === null) return 'absent';
  return JSON.stringify(value.length > VALUE_SHOWN_MAX ? `${value.slice(0, VALUE_SHOWN_MAX)}…` : value);
}

/** Formats an operation as one line. */
export function describeOperation(operation: Operation): string {
  const { client, op, key, value, version, start, end, outcome } = operation;
  const what = op === 'get' && outcome === 'ok' ? ` -> ${describeValue(value)}` : '';
  const written = op === 'put' || op === 'append' ? ` ${describeValue(value)}` : '';
  const keyed = key === null ? '' : ` ${describeValue(key)}`;
  const versioned = version === null ? '' : ` at ${formatVersion(version)}`;
  return `client ${client}: ${op}${keyed}${written}${what}${versioned}, ${outcome}, from ${start} to ${end ?? 'never'}`;
}
