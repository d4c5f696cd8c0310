/**
 * Resolves conflicts between imported and current key values.
 *
 * Versions are only comparable within one history. An export from another cluster, or from before the data
 * was reset, may have higher counters without being newer. So a higher version wins only if the export knows
 * the writer of the current value (this or an earlier line has the same origin), or if the record has a later
 * timestamp. Otherwise the current value is kept.
 */
import { randomBytes } from 'node:crypto';
import {
  compareVersions,
  decodeFrame,
  encodeFrame,
  type KeyState,
  type LogRecord,
  MendlogError,
  originFromBits,
  putKey,
  type Store,
  type Version,
} from '@mendlog/core';

/** Each node restart creates a new writer. Writers beyond this limit are treated as unknown. */
const WRITERS_MAX = 65_536;

export interface PresentValuesOptions {
  /** Exported values replace all current ones. */
  readonly overwrite: boolean;
  /** The partition's head when the export started. */
  readonly head: number;
  /** The nodes in the store's layout. Other nodes may hold values that this store lacks. */
  readonly nodes: readonly string[];
}

export class PresentValues {
  readonly #store: Store;
  readonly #partition: string;
  readonly #options: PresentValuesOptions;
  readonly #writers = new Set<string>();
  /** A fresh origin for rewritten values, so that no version is issued twice. */
  readonly #origin = originFromBits(randomBytes(8).readBigUInt64BE());
  #head: number;
  /** Keys that kept a current value different from the exported one. */
  kept = 0;
  /** Keys whose value was replaced. */
  replaced = 0;

  constructor(store: Store, partition: string, options: PresentValuesOptions) {
    this.#store = store;
    this.#partition = partition;
    this.#options = options;
    this.#head = options.head;
  }

  /** Returns the frames to store. Throws BAD_REQUEST if this store alone cannot resolve a conflict. */
  framesToStore(frames: readonly Uint8Array[]): Uint8Array[] {
    const records = frames.map(decodeFrame);
    const keys = records.flatMap(({ key }) => (key === undefined ? [] : [putKey(key)]));
    const states = keys.length === 0 ? [] : this.#store.keyStates(this.#partition, keys);
    for (const { version } of records) this.#head = Math.max(this.#head, version.counter);
    let keyIndex = 0;
    return frames.flatMap((frame, i) => {
      const record = records[i] as LogRecord;
      if (this.#writers.size < WRITERS_MAX) this.#writers.add(record.version.origin);
      if (record.key === undefined) return [frame];
      return this.#frameToStore(frame, record, states[keyIndex++]) ?? [];
    });
  }

  #frameToStore(frame: Uint8Array, record: LogRecord, state: KeyState | undefined): Uint8Array | undefined {
    const holder = typeof state === 'object' ? state.version : undefined;
    if (holder === undefined) {
      this.#checkOthers(record);
      return frame;
    }
    const order = compareVersions(record.version, holder);
    if (order === 0) return undefined;
    const present = this.#present(holder);
    const isSame =
      present !== undefined &&
      present.tombstone === record.tombstone &&
      Buffer.compare(present.value, record.value) === 0;
    if (this.#options.overwrite && !isSame) {
      this.replaced++;
      return this.#rewritten(record);
    }
    const isLater =
      this.#writers.has(holder.origin) || record.timeMs > (present?.timeMs ?? Number.POSITIVE_INFINITY);
    if (order > 0 && isLater) {
      this.#checkOthers(record);
      if (!isSame) this.replaced++;
      return frame;
    }
    if (!isSame) this.kept++;
    return undefined;
  }

  #present(holder: Version): LogRecord | undefined {
    const [frame] = this.#store.readVersions(this.#partition, [holder], 1);
    return frame && decodeFrame(frame);
  }

  /** Assigns a new version: the original may be below the current value's, or below the fence. */
  #rewritten(record: LogRecord): Uint8Array {
    this.#head = Math.max(this.#head, this.#store.head(this.#partition)) + 1;
    return encodeFrame({ ...record, version: { counter: this.#head, origin: this.#origin } });
  }

  /** Throws in a cluster: a higher counter could replace a value that only other nodes have. */
  #checkOthers({ key, version }: LogRecord): void {
    const { overwrite, nodes } = this.#options;
    if (overwrite || nodes.length <= 1) return;
    const { trimmedTo = 0, fencedTo = 0 } = this.#store.summary(this.#partition) ?? {};
    if (version.counter <= Math.max(trimmedTo, fencedTo)) return;
    throw new MendlogError(
      'BAD_REQUEST',
      `this data belongs to a cluster (${nodes.join(', ')}), and another node may have a newer value of the key ` +
        `${JSON.stringify(key)} than this node has; once this node has caught up with the others, use --overwrite to import the exported value anyway`,
    );
  }
}
