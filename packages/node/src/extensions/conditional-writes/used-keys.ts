/**
 * Reads and publishes the idempotency keys of one ballot's writes.
 *
 * The keys of `modify()` (core's modify-keys.ts) are stored under their slot's name, with the sequence number as `attempt`.
 * Most are soon replaced by the slot's next key, so they are not published with their batch. Each state of the register
 * carries them until they are flushed, and a takeover publishes those that it finds.
 */
import { MendlogError, type Version } from '@mendlog/core';
import {
  type BatchState,
  bytesInBatch,
  KEY_STATE_BYTES_MAX,
  type KeyUse,
  SERIAL_BATCH_BYTES_MAX,
  type SerialRequest,
  type StoredKey,
} from '@mendlog/core/extensions';
import type { KeyHomes } from './key-homes.ts';

type Ports = Pick<KeyHomes, 'read' | 'put'>;

/** The number of slots that are remembered after a flush. */
export const KNOWN_SLOTS_MAX = 1024;
export const CARRYING_BATCHES_MAX = 32;

export class UsedKeys {
  readonly #ports: Ports;
  /** The lowest version that this ballot can assign. It names its flushes, so that none replaces a later ballot's. */
  readonly #first: Version;
  /** The latest key of the slots that this ballot has written, the least recent first. */
  readonly #known = new Map<string, StoredKey>();
  /** Those of them that only the register holds. */
  readonly #carried = new Map<string, StoredKey>();
  #batches = 0;

  constructor(ports: Ports, first: Version) {
    this.#ports = ports;
    this.#first = first;
  }

  /** Resolves to undefined if the key is unused. Rejects only if the ballot has ended. */
  async read({ name, names = [name], position }: KeyUse): Promise<StoredKey | undefined | MendlogError> {
    if (position === undefined)
      return (await Promise.all(names.map((one) => this.#ports.read(one, { isFreedByDrop: true })))).find(
        Boolean,
      );
    const read = (one: string) => this.#ports.read(one, { isFreedByDrop: false });
    const known = this.#known.get(position.slot);
    // An owner of format 14 has stored the key under its own name.
    // @mutation slot-not-read
    const [own, latest] = known
      ? [undefined, known]
      : await Promise.all([read(position.ownName()), read(position.slot)]);
    if (own !== undefined || latest === undefined || latest instanceof MendlogError) return own ?? latest;
    if (latest.attempt > position.sequence)
      return new MendlogError('CONFLICT', 'its client has already made a later write');
    return latest.attempt === position.sequence ? latest : undefined;
  }

  /** Returns the state to propose for the batch of these requests, with the keys that it must carry. */
  async carry(state: BatchState, requests: readonly SerialRequest[]): Promise<BatchState> {
    const bytes = requests.reduce((sum, { write }) => sum + bytesInBatch(write), 0);
    const isFull = bytes + KEY_STATE_BYTES_MAX * this.#carried.size > SERIAL_BATCH_BYTES_MAX;
    if (isFull || ++this.#batches > CARRYING_BATCHES_MAX) await this.flush();
    const positions = new Map(requests.map(({ once }) => [once?.name, once?.position]));
    const keys = state.keys.filter(([name, stored]) => {
      const position = positions.get(name);
      if (position === undefined) return true;
      this.#known.delete(position.slot);
      const latest = { ...stored, attempt: position.sequence };
      for (const map of [this.#known, this.#carried]) map.set(position.slot, latest);
      return false;
    });
    // @mutation slots-not-carried
    return { ...state, keys: [...keys, ...this.#carried] };
  }

  /** Publishes the keys of a decided state, except those that this ballot carries. */
  publish({ keys }: BatchState): Promise<unknown> {
    return Promise.all(keys.map(([name, state]) => this.#carried.has(name) || this.#ports.put(name, state)));
  }

  /** Publishes the carried keys, so that the next state may leave them out. */
  async flush(): Promise<void> {
    // @mutation slots-not-flushed
    await Promise.all(
      Array.from(this.#carried, ([name, state]) => this.#ports.put(name, state, this.#first)),
    );
    this.#carried.clear();
    this.#batches = 0;
    for (const slot of this.#known.keys()) if (this.#known.size > KNOWN_SLOTS_MAX) this.#known.delete(slot);
  }
}
