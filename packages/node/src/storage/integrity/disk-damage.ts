/** Handles corruption: withholds corrupt records, and marks a corrupt index for rebuilding. */
import type { DigestKernel, IntegrityFinding } from '@mendlog/core';
import { markForRebuild } from '../index/open-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { Partitions } from '../partitions.js';
import { isIntactFrame } from './verify-frame.js';

interface DiskDamageOptions {
  readonly log: ArrivalLog;
  readonly partitions: Partitions;
  readonly kernel: DigestKernel;
  readonly indexPath: string;
}

export class DiskDamage {
  readonly #options: DiskDamageOptions;

  /** The index was found to be corrupt, and is rebuilt at the next start. */
  isIndexCorrupt = false;

  constructor(options: DiskDamageOptions) {
    this.#options = options;
  }

  /** Returns a record's frame, valid until the next read, or undefined if it is corrupt. */
  intactFrame(partitionId: number, record: LocatedRecord): Uint8Array | undefined {
    const { log, partitions, kernel } = this.#options;
    const { entry, place = 0 } = record;
    const frame = entry === undefined ? log.frameOf(partitionId, record) : entry.frame(place);
    const state = partitions.byId(partitionId);
    if (frame === undefined || state === undefined) return undefined;
    const { tagKey } = state;
    return isIntactFrame(kernel, frame, { tagKey, tag: record.tag }) ? frame : undefined;
  }

  mark(finding: IntegrityFinding): void {
    const { partitions, indexPath } = this.#options;
    if (finding.kind === 'record') partitions.get(finding.partition)?.damaged.add(finding.version);
    if (finding.kind !== 'index') return;
    this.isIndexCorrupt = true;
    try {
      markForRebuild(indexPath);
    } catch {
      // If the disk is too full for the marker, the next check finds the corruption again.
    }
  }
}
