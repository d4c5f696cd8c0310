/**
 * Reads keys for one ballot. The owner's own store answers where it is known to agree with a quorum:
 *
 *   - A record above `removableTo` is its key's latest, because this node has stored every batch since.
 *   - A key without a live record is absent, once this node has been found equal to a majority, and has kept up since.
 *
 * Other records may have been trimmed without this node. A replaced owner may read outdated ones, but decides nothing.
 */
import { APPEND_NAMESPACE, frameCounter, type RecordKey } from '@mendlog/core';
import type { KeyState } from '@mendlog/core/extensions';
import type { OwnerPorts } from './owner-ports.ts';

/** How many reads at QUORUM follow a comparison that has found a difference. */
const READS_PER_COMPARISON = 32;

export class OwnedKeys {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  #removableTo: number;
  #era: number;
  #isComplete = false;
  #readsToComparison = 0;
  /** The head after the last batch, and whether this node has its records. */
  #last: { readonly head: number; readonly isStoredHere?: Promise<boolean> | undefined };

  constructor(ports: OwnerPorts, partition: string, head: number) {
    this.#ports = ports;
    this.#partition = partition;
    this.#removableTo = head;
    this.#last = { head };
    this.#era = ports.proposer.era;
  }

  /** Records up to this counter may be trimmed or purged without the owner's knowledge. */
  get removableTo(): number {
    return this.#removableTo;
  }

  allowRemovalTo(head: number): void {
    this.#removableTo = Math.max(this.#removableTo, head);
  }

  /** Call it for each batch with records, and `read` before the next. */
  published(head: number, isStoredHere?: Promise<boolean>): void {
    this.#last = { head, isStoredHere };
  }

  async read(keys: readonly RecordKey[]): Promise<KeyState[]> {
    const [ports, partition] = [this.#ports, this.#partition];
    const { head, isStoredHere } = this.#last;
    // @mutation missed-batch-read-locally
    const isCurrent = (await isStoredHere) === true && this.#era === ports.proposer.era;
    if (!isCurrent) {
      this.allowRemovalTo(head);
      this.#isComplete = false;
      this.#era = ports.proposer.era;
      return await ports.readKeys(partition, keys);
    }
    // Each replica remembers other trimmed appends.
    const puts = keys.filter((key) => key[0] !== APPEND_NAMESPACE);
    const known = new Map<RecordKey, KeyState>();
    let needsComparison = false;
    for (const [i, held] of ports.readKeysHere(partition, puts).entries()) {
      if (held === undefined) continue;
      // @mutation removable-record-read-locally
      const isKept = held.frame !== undefined && frameCounter(held.frame) > this.#removableTo;
      // @mutation absent-without-comparison
      const isAbsent = held.state === 'absent' && this.#isComplete;
      if (isKept || isAbsent) known.set(puts[i] as RecordKey, held.state);
      else needsComparison ||= held.state === 'absent';
    }
    const others = keys.filter((key) => !known.has(key));
    const [states] = await Promise.all([
      ports.readKeys(partition, others),
      needsComparison && this.#compare(),
    ]);
    let next = 0;
    return keys.map((key) => known.get(key) ?? (states[next++] as KeyState));
  }

  async #compare(): Promise<void> {
    if (this.#readsToComparison-- > 0) return;
    this.#isComplete = await this.#ports.isEqualToMajority(this.#partition);
    this.#readsToComparison = this.#isComplete ? 0 : READS_PER_COMPARISON;
  }
}
