/**
 * Reads keys for one ballot. The owner's own store answers for a record above `removableTo`. That is its key's latest,
 * because this node has stored every batch since. A replaced owner may read an outdated one, but decides nothing.
 *
 * All other keys are read at QUORUM. An older record may have been trimmed without this node, and no checksum proves
 * that a key is absent: one flipped bit can hide it on this node.
 *
 * A trim or purge above `removableTo` tells the owner first. Only if a takeover fails, as on full disks, can it pass a
 * former owner that is cut off, which may then still find a trimmed key.
 */
import { APPEND_NAMESPACE, frameCounter, type RecordKey } from '@mendlog/core';
import type { KeyState } from '@mendlog/core/extensions';
import type { OwnerPorts } from './owner-ports.ts';

export class OwnedKeys {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  #removableTo: number;
  #era: number;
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
      this.#era = ports.proposer.era;
      return await ports.readKeys(partition, keys);
    }
    // Each replica remembers other trimmed appends.
    const puts = keys.filter((key) => key[0] !== APPEND_NAMESPACE);
    const known = new Map<RecordKey, KeyState>();
    for (const [i, held] of ports.readKeysHere(partition, puts).entries()) {
      if (held === undefined) continue;
      // @mutation removable-record-read-locally
      const isKept = frameCounter(held.frame) > this.#removableTo;
      if (isKept) known.set(puts[i] as RecordKey, held.state);
    }
    const others = keys.filter((key) => !known.has(key));
    const states = await ports.readKeys(partition, others);
    let next = 0;
    return keys.map((key) => known.get(key) ?? (states[next++] as KeyState));
  }
}
