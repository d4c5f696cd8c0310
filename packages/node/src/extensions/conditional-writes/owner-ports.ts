/** The I/O that the owners of serial partitions need. owner-adapter.ts implements it on a replica. */
import type { IndexRange, Loaded, MendlogError, PackedGroup, RecordKey, Version } from '@mendlog/core';
import type { KeyState, StoredKey } from '@mendlog/core/extensions';
import type { WriteLevel } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { WrittenGroup } from '../../protocol/record-service.js';
import type { RegisterStore } from '../../quorum/key-register.js';

export interface OwnerPorts {
  readonly runtime: Runtime;
  /** The origin of the versions that this node assigns. */
  readonly origin: string;
  /** The clock for record timestamps. */
  stampMs(): number;
  /** The registers of the serial partitions. */
  readonly registers: RegisterStore;
  /** Deletes the states of a register that sort after this key, which are those of lower ballots. */
  deleteStatesAfter(partition: string, key: string): Promise<void>;
  /** Yields, page by page, the partitions whose register has a state with records. */
  registersWithRecords(): AsyncIterable<readonly string[]>;
  majorityOf(partition: string): number;
  /** Reads keys at QUORUM, and resolves to the state of each, which is absent once it has expired. Never rejects. */
  readKeys(partition: string, keys: readonly RecordKey[]): Promise<KeyState[]>;
  /** Reads an idempotency key at QUORUM. It is undefined if it is unused. Never rejects. */
  readUsedKey(
    name: string,
    how: { readonly isFreedByDrop: boolean },
  ): Promise<StoredKey | undefined | MendlogError>;
  /** Of a key's states, that with the highest version counts. It defaults to the version of the first record. */
  putUsedKey(name: string, state: StoredKey, version?: Version): Promise<void>;
  /** Whether every node would find a key of `modify()` in its slot. The previous release would not. */
  doAllReadSlots(): boolean;
  /** Stores records with their versions, and keeps hints for the replicas that miss them. */
  publish(run: PackedGroup, level: WriteLevel): Promise<WrittenGroup>;
  /** Stores imported records on a majority, except those that are trimmed or fenced. */
  publishImported(records: PackedGroup): Promise<Loaded>;
  /** Reads counters at QUORUM, with erasers. Resolves to undefined if that fails, or needs more than one page. */
  readPage(partition: string, counters: IndexRange): Promise<readonly Uint8Array[] | undefined>;
  /** The highest counter on a majority of the replicas. */
  readHead(partition: string): Promise<number>;
  /** The highest trim watermark or fence among the replicas that respond. */
  readWatermark(partition: string): Promise<number>;
  /** Tells the partition's consumers that records with this timestamp have only now been published, if that is late. */
  notePublished(partition: string, timeMs: number): Promise<void>;
}
