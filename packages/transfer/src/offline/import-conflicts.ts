/**
 * Decides, for each key that an import writes, whether the exported value or the store's current value wins. The rules
 * are in core's ImportConflicts.
 */
import { randomBytes } from 'node:crypto';
import {
  decodeFrame,
  type EngineStore,
  encodeFrame,
  expectSameRecord,
  ImportConflicts,
  type KeyState,
  type LogRecord,
  MendlogError,
  originFromBits,
  putKey,
  type Version,
} from '@mendlog/core';

export interface ImportConflictResolverOptions {
  /** Whether exported values replace all current ones. */
  readonly overwrite: boolean;
  /** The partition's head when the export started. */
  readonly head: number;
  /** The nodes in the store's layout. Other nodes may hold values that this store lacks. */
  readonly nodes: readonly string[];
}

export class ImportConflictResolver {
  readonly #store: EngineStore;
  readonly #partition: string;
  readonly #options: ImportConflictResolverOptions;
  readonly conflicts: ImportConflicts;
  /** A fresh origin for rewritten values, so that no version is issued twice. */
  readonly #origin = originFromBits(randomBytes(8).readBigUInt64BE());
  #head: number;

  constructor(store: EngineStore, partition: string, options: ImportConflictResolverOptions) {
    this.#store = store;
    this.#partition = partition;
    this.#options = options;
    this.#head = options.head;
    this.conflicts = new ImportConflicts(options.overwrite);
  }

  /**
   * Resolves key conflicts in a batch of exported frames, and returns the frames to store. Throws BAD_REQUEST if the
   * store has a different record with the same version, or if this store alone cannot resolve a conflict.
   */
  framesToStore(frames: readonly Uint8Array[]): Uint8Array[] {
    const records = frames.map(decodeFrame);
    const keys = records.flatMap(({ key }) => (key === undefined ? [] : [putKey(key)]));
    const states = keys.length === 0 ? [] : this.#store.keyStates(this.#partition, keys);
    const storedHead = this.#store.head(this.#partition);
    for (const record of records) {
      const held = record.version.counter <= storedHead ? this.#present(record.version) : undefined;
      if (held !== undefined) expectSameRecord(this.#partition, record, held);
    }
    for (const { version } of records) this.#head = Math.max(this.#head, version.counter);
    let keyIndex = 0;
    return frames.flatMap((frame, i) => {
      const record = records[i] as LogRecord;
      this.conflicts.saw(record);
      if (record.key === undefined) return [frame];
      return this.#frameToStore(frame, record, states[keyIndex++]) ?? [];
    });
  }

  #frameToStore(frame: Uint8Array, record: LogRecord, state: KeyState | undefined): Uint8Array | undefined {
    const holder = typeof state === 'object' ? state.version : undefined;
    if (holder === undefined) {
      // An intact copy of a corrupt record replaces no other value, here or on another node.
      if (this.#holds(record.version)) return frame;
      // The key's current record is corrupt, and may be newer than the exported one.
      if (state === 'unknown' && this.#options.overwrite) return this.#rewritten(record);
      if (state === 'unknown' && this.#options.nodes.length > 1) {
        this.conflicts.kept++;
        return undefined;
      }
      if (record.tombstone && record.version.counter <= this.#store.purgedTo(this.#partition))
        return undefined;
      this.#checkOthers(record);
      return frame;
    }
    const action = this.conflicts.resolve(record, holder, this.#present(holder));
    if (action === 'skip') return undefined;
    if (action === 'rewrite') return this.#rewritten(record);
    this.#checkOthers(record);
    return frame;
  }

  /** Whether the store has a record with this version, even a corrupt one. */
  #holds(version: Version): boolean {
    if (version.counter > this.#store.head(this.#partition)) return false;
    return this.#store.list(this.#partition, { from: version, to: version, limit: 1 }).entries.length > 0;
  }

  #present(holder: Version): LogRecord | undefined {
    const [frame] = this.#store.readVersions(this.#partition, [holder], 1);
    return frame && decodeFrame(frame);
  }

  /**
   * Encodes the record with a new version above the partition's head. Its exported version may be below that of the
   * key's current value, or below the fence (the counter up to which the store refuses new writes).
   */
  #rewritten(record: LogRecord): Uint8Array {
    this.#head = Math.max(this.#head, this.#store.head(this.#partition)) + 1;
    return encodeFrame({ ...record, version: { counter: this.#head, origin: this.#origin } });
  }

  /**
   * Throws BAD_REQUEST if importing the record could replace a value that only other nodes of the cluster have, because
   * its counter may be higher. `overwrite` skips the check.
   */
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
