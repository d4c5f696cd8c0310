/** What the disk has changed: the bytes of a record are not given out, and an index that is wrong is made anew. */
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
  /** The folder of the index. */
  readonly indexPath: string;
}

export class DiskDamage {
  readonly #options: DiskDamageOptions;

  /** The index was found to be wrong, and is rebuilt at the next start. */
  isIndexCorrupt = false;

  constructor(options: DiskDamageOptions) {
    this.#options = options;
  }

  /** The frame of a record, to be used at once; undefined where the disk has changed it. */
  soundFrame(partitionId: number, record: LocatedRecord): Uint8Array | undefined {
    const { log, partitions, kernel } = this.#options;
    const { entry, place = 0 } = record;
    const frame = entry === undefined ? log.frameOf(record) : entry.frame(place);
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
      // Without room for it the next check finds the same again.
    }
  }
}
