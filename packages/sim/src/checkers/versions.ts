/**
 * Single-pass checks based on versions. They explain linearizability violations more clearly, and find errors
 * that values alone do not reveal. Operations that returned no version are skipped.
 *
 *   I6  unique versions     no version has two different records in a partition
 *   I4  monotonic reads     once a get of a key has returned a version, none that starts later returns an older one
 *   I3  reads after writes  a get that starts after a write of its key was acknowledged returns no older version
 *   I3  order of writes     a write that starts after another one of the partition was acknowledged, whatever the
 *                           keys, appends included, has the higher version
 */
import { formatVersion, type Version } from '@mendlog/core';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/history-line.ts';
import { type CheckReport, describeValue, ReportBuilder } from './check-report.ts';
import { groupsOf, keyName } from './groups.ts';
import { appendsWithVersions, judgeOrder, versionedOf } from './version-order.ts';

interface ObservedRecord {
  readonly partition: string;
  readonly version: Version;
  readonly key: string | null;
  /** The record's value, or null for a tombstone. */
  readonly value: string | null;
  /** The operation that wrote or read the record. Undefined if the record comes from a final read. */
  readonly operation?: Operation;
}

/** Checks I6, unique versions, over the records seen in acknowledgements, gets and final reads. */
export function checkUniqueVersions(history: History): CheckReport {
  const builder = new ReportBuilder('I6', 'unique versions');
  const seen = new Map<string, ObservedRecord>();
  for (const record of observedRecords(history)) {
    const { partition, version, key, value } = record;
    const name = `${partition}/${formatVersion(version)}`;
    const other = seen.get(name);
    builder.checked += 1;
    if (other === undefined) seen.set(name, record);
    else if (other.key !== key || other.value !== value) {
      builder.found(() => ({
        partition,
        key: null,
        message: `${formatVersion(version)} is the version of ${describeRecord(other)} and of ${describeRecord(record)}`,
        operations: [other.operation, record.operation].filter((operation) => operation !== undefined),
      }));
    }
  }
  builder.unchecked = withoutVersion(history.operations);
  return builder.report();
}

function* observedRecords({ operations, finals }: History): Generator<ObservedRecord> {
  for (const { operation, version } of versionedOf(operations)) {
    const { partition, key, value } = operation;
    yield { partition, version, key, value, operation };
  }
  for (const { partition, records } of finals.values()) {
    for (const { version, value } of records) yield { partition, version, key: null, value };
  }
}

function describeRecord({ key, value }: ObservedRecord): string {
  if (key === null) return `the appended ${describeValue(value)}`;
  return value === null
    ? `the deleted ${describeValue(key)}`
    : `${describeValue(key)} = ${describeValue(value)}`;
}

/** Checks I4, monotonic reads: a get never returns an older version than one that ended before it started. */
export function checkMonotonicReads(history: History): CheckReport {
  const gets = history.operations.filter(({ op, outcome }) => op === 'get' && outcome === 'ok');
  const builder = new ReportBuilder('I4', 'monotonic reads');
  for (const operations of groupsOf(gets, keyName)) {
    const versioned = versionedOf(operations);
    judgeOrder(builder, { earlier: versioned, later: versioned, equal: true });
  }
  builder.unchecked = withoutVersion(gets);
  return builder.report();
}

/** Checks that gets see earlier acknowledged writes, which is the part of I3 that R + W > N alone guarantees. */
export function checkReadsAfterWrites(history: History): CheckReport {
  const keyed = history.operations.filter(({ op, outcome }) => op !== 'append' && outcome === 'ok');
  const builder = new ReportBuilder('I3', 'reads after acknowledged writes');
  for (const operations of groupsOf(keyed, keyName)) {
    judgeOrder(builder, {
      earlier: versionedOf(operations.filter(({ op }) => op !== 'get')),
      later: versionedOf(operations.filter(({ op }) => op === 'get')),
      equal: true,
    });
  }
  builder.unchecked = withoutVersion(keyed);
  return builder.report();
}

/** Checks part of I3: the versions of a partition's puts, deletes and appends follow real time, across all clients. */
export function checkWriteOrder(history: History): CheckReport {
  const builder = new ReportBuilder('I3', 'order of writes in real time');
  const keyed = history.operations.filter(({ op }) => op === 'put' || op === 'delete');
  const versioned = [...versionedOf(keyed), ...appendsWithVersions(history)];
  for (const writes of groupsOf(versioned, ({ operation }) => operation.partition)) {
    judgeOrder(builder, { earlier: writes, later: writes, equal: false });
  }
  builder.unchecked = withoutVersion(keyed);
  return builder.report();
}

function withoutVersion(operations: readonly Operation[]): number {
  return operations.filter(({ outcome, version }) => outcome === 'ok' && version === null).length;
}
