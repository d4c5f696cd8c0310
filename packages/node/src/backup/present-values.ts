/**
 * What an import does with keys that have other values by now.
 *
 * Versions compare within one history. In an export of another cluster, or from before the data began anew, counters may be
 * higher than today's, which does not make its values later. So the higher version wins only where the export knows the
 * writer of the present value, for one of its lines up to there has the same origin, or was written at a later time. Else
 * the present value stays.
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

/** A node is a new writer with each start. Those beyond are taken for unknown. */
const WRITERS_MAX = 65_536;

export interface PresentValuesOptions {
  /** The export's values take the place of all others. */
  readonly overwrite: boolean;
  /** Of the export, when it began. */
  readonly head: number;
  /** Those that the store's records are placed on: where there are others, they may hold values that it does not know. */
  readonly nodes: readonly string[];
}

export class PresentValues {
  readonly #store: Store;
  readonly #partition: string;
  readonly #options: PresentValuesOptions;
  readonly #writers = new Set<string>();
  /** Of values that are written anew: no version may be given out twice. */
  readonly #origin = originFromBits(randomBytes(8).readBigUInt64BE());
  #head: number;
  /** Keys whose values differ from those of the export, and stay. */
  kept = 0;
  /** Those whose values were others before. */
  replaced = 0;

  constructor(store: Store, partition: string, options: PresentValuesOptions) {
    this.#store = store;
    this.#partition = partition;
    this.#options = options;
    this.#head = options.head;
  }

  /** What is to be stored of the export's next records. Throws BAD_REQUEST where this store cannot tell. */
  framesToStore(frames: readonly Uint8Array[]): Uint8Array[] {
    const records = frames.map(decodeFrame);
    const keys = records.flatMap(({ key }) => (key === undefined ? [] : [putKey(key)]));
    const states = keys.length === 0 ? [] : this.#store.keyStates(this.#partition, keys);
    for (const { version } of records) this.#head = Math.max(this.#head, version.counter);
    let asked = 0;
    return frames.flatMap((frame, i) => {
      const record = records[i] as LogRecord;
      if (this.#writers.size < WRITERS_MAX) this.#writers.add(record.version.origin);
      if (record.key === undefined) return [frame];
      return this.#frameToStore(frame, record, states[asked++]) ?? [];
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

  /** Its own version may be below that of the present value, or below the fence. */
  #rewritten(record: LogRecord): Uint8Array {
    this.#head = Math.max(this.#head, this.#store.head(this.#partition)) + 1;
    return encodeFrame({ ...record, version: { counter: this.#head, origin: this.#origin } });
  }

  /** What a higher counter would replace there, this store does not know. */
  #checkOthers({ key, version }: LogRecord): void {
    const { overwrite, nodes } = this.#options;
    if (overwrite || nodes.length <= 1) return;
    const { trimmedTo = 0, fencedTo = 0 } = this.#store.summary(this.#partition) ?? {};
    if (version.counter <= Math.max(trimmedTo, fencedTo)) return;
    throw new MendlogError(
      'BAD_REQUEST',
      `this data is of a cluster (${nodes.join(', ')}), and another node may have a newer value of the key ` +
        `${JSON.stringify(key)} than is known here: where this node has caught up with the others, --overwrite imports that of the export all the same`,
    );
  }
}
