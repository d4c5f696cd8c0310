/**
 * Remembers partition drops, because a drop frees a partition's idempotency keys and is no gap for its consumers, unlike
 * a trim. The catalog has a drop's floor (the highest counter that it removed) only until the catalog is cleaned up. The floor is then stored in
 * the partition of the idempotency keys, so it expires later than the keys that it frees.
 */
import { draftOf, isSerialPartition, LIMITS, readFrame } from '@mendlog/core';
import { CONSUMERS_PARTITION, IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { RegisterStore } from '../../quorum/compare-and-set-register.ts';
import type { GroupWriter } from '../../quorum/group-writer.ts';
import type { Uses } from '../../replica/extension-host.ts';

interface RecordedDropsParts extends Uses<'catalog' | 'entries' | 'survey'> {
  readonly writer: Pick<GroupWriter, 'write'>;
  readonly registers: Pick<RegisterStore, 'get'>;
}

const keyOf = (partition: string): string => `dropped:${partition}`;

export class RecordedDrops {
  readonly #parts: RecordedDropsParts;

  constructor(parts: RecordedDropsParts) {
    this.#parts = parts;
  }

  /** The highest counter that a drop has removed, or 0. */
  async droppedTo(partition: string): Promise<number> {
    const { catalog, entries, registers } = this.#parts;
    await entries.refresh([partition]);
    const floor = catalog.entry(partition)?.floor ?? 0;
    const kept = await registers.get(keyOf(partition));
    return Math.max(floor, kept === undefined ? 0 : Number(asBuffer(readFrame(kept).value).toString()));
  }

  /** Stores the floors of these dropped partitions. Call before the catalog removes their entries. */
  async keep(partitions: readonly string[]): Promise<void> {
    const { catalog, survey, writer } = this.#parts;
    const drafts = partitions.flatMap((partition) => {
      const floor = catalog.entry(partition)?.floor ?? 0;
      return floor === 0 ? [] : draftOf({ key: keyOf(partition), value: Buffer.from(String(floor)) });
    });
    // A serial partition has its keys in a companion.
    if (drafts.length === 0) return;
    const isUsed = partitions.some(isSerialPartition) || (await survey.isKnown(IDEMPOTENCY_PARTITION));
    if (!isUsed && !(await survey.isKnown(CONSUMERS_PARTITION))) return;
    const how = { partition: IDEMPOTENCY_PARTITION, level: 'QUORUM', caller: LOCAL_CALLER } as const;
    while (drafts.length > 0) await writer.write(drafts.splice(0, LIMITS.rangesMax), how);
  }
}
