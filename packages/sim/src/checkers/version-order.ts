/**
 * Compares version order with real-time order. Shared by all version-order checks.
 *
 * Only the highest version among the operations that ended before a given start matters. So one pass
 * suffices, over `earlier` by end time and `later` by start time.
 */
import { compareVersions, type Version } from '@mendlog/core';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/history-line.ts';
import { describeOperation, type ReportBuilder } from './check-report.ts';

export interface Versioned {
  readonly operation: Operation;
  readonly version: Version;
}

export interface VersionOrder {
  /** Operations that set the lower bound. Only successful ones count, as only they have a known end. */
  readonly earlier: readonly Versioned[];
  /** Operations whose versions must not be below that bound. */
  readonly later: readonly Versioned[];
  /** Whether a later operation may have the same version: true for reads, false for writes. */
  readonly equal: boolean;
}

/** Counts the `later` operations as checked and reports each one that violates the bound. */
export function judgeOrder(builder: ReportBuilder, { earlier, later, equal }: VersionOrder): void {
  builder.checked += later.length;
  const ended = earlier
    .flatMap(({ operation, version }) =>
      operation.outcome === 'ok' && operation.end !== null
        ? [{ operation, version, end: operation.end }]
        : [],
    )
    .sort((a, b) => a.end - b.end);
  let next = 0;
  let highest: Versioned | undefined;
  for (const { operation, version } of [...later].sort((a, b) => a.operation.start - b.operation.start)) {
    for (let one = ended[next]; one !== undefined && one.end < operation.start; one = ended[next]) {
      if (highest === undefined || compareVersions(one.version, highest.version) > 0) highest = one;
      next += 1;
    }
    if (highest === undefined) continue;
    const order = compareVersions(highest.version, version);
    if (order < 0 || (order === 0 && equal)) continue;
    const before = highest.operation;
    builder.found(() => ({
      partition: operation.partition,
      key: operation.key,
      message: `${describeOperation(operation)}, although ${describeOperation(before)}`,
      operations: [before, operation],
    }));
  }
}

/** Selects the operations that returned a version. */
export function versionedOf(operations: readonly Operation[]): Versioned[] {
  return operations.flatMap((operation) =>
    operation.version === null ? [] : [{ operation, version: operation.version }],
  );
}

/** Returns acknowledged appends, and appends with an unknown outcome that a final read found. */
export function appendsWithVersions(history: History): Versioned[] {
  const found = new Map<string, Version>();
  for (const { records } of history.finals.values()) {
    for (const { version, value } of records) found.set(value, version);
  }
  return history.operations.flatMap((operation) => {
    if (operation.op !== 'append' || operation.outcome === 'fail') return [];
    const version = operation.version ?? found.get(operation.value ?? '');
    return version === undefined ? [] : [{ operation, version }];
  });
}
