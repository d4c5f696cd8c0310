/** The result of an integrity check. */

import type { IntegrityFinding, IntegrityStep } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';

export interface IntegrityReport {
  /** True if there are no findings. */
  readonly isSound: boolean;
  /** The number of indexed records, and the total size of their frames. */
  readonly records: number;
  readonly bytes: number;
  /** The first 1,000 findings. */
  readonly findings: readonly IntegrityFinding[];
  /** The number of findings of each kind. */
  readonly counts: Readonly<Record<IntegrityFinding['kind'], number>>;
}

const FINDINGS_MAX = 1000;

/** Runs the steps, yielding to the event loop between them. Rejects with the signal's reason. */
export async function reportOf(
  steps: Iterable<IntegrityStep>,
  { signal, onProgress }: { signal?: AbortSignal; onProgress?: (records: number) => void },
): Promise<Omit<IntegrityReport, 'bytes'>> {
  let records = 0;
  const findings: IntegrityFinding[] = [];
  const counts = { record: 0, entry: 0, index: 0 };
  for (const step of steps) {
    records += step.records;
    for (const finding of step.findings) {
      counts[finding.kind]++;
      if (findings.length < FINDINGS_MAX) findings.push(finding);
    }
    onProgress?.(records);
    await systemRuntime.nextIteration();
    signal?.throwIfAborted();
  }
  const isSound = counts.record + counts.entry + counts.index === 0;
  return { isSound, records, findings, counts };
}
