/** The I/O that the owners of serial partitions need. owner-adapter.ts implements it on a replica. */
import type { IndexRange, Loaded, PackedGroup, RecordKey, Version } from '@mendlog/core';
import type { KeyState, StoredKey } from '@mendlog/core/extensions';
import type { WriteLevel } from '@mendlog/core/quorum';
import type { LossEntry, UndoneWindow } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { WrittenGroup } from '../../protocol/record-service.ts';
import type { Proposer } from './proposer.ts';
import type { SerialRegisters } from './serial-registers.ts';

export interface HeldKey {
  readonly state: KeyState;
  readonly frame: Uint8Array;
}

export interface OwnerPorts {
  readonly runtime: Runtime;
  /** The origin of the versions that this node assigns. */
  readonly origin: string;
  /** The clock for record timestamps. */
  stampMs(): number;
  readonly registers: Pick<SerialRegisters, keyof SerialRegisters>;
  readonly proposer: Pick<Proposer, 'decide' | 'era'>;
  majorityOf(partition: string): number;
  /** Reads keys at QUORUM, and resolves to the state of each, which is absent once it has expired. Never rejects. */
  readKeys(partition: string, keys: readonly RecordKey[]): Promise<KeyState[]>;
  /** Reads put keys on this node. Those without an intact record are undefined, or missing at the end. Never throws. */
  readKeysHere(partition: string, keys: readonly RecordKey[]): (HeldKey | undefined)[];
  /** Reads the state of an idempotency key in an internal partition, at QUORUM, with the key of its record. */
  readUsedKey(home: string, name: string): Promise<{ key: string; state: StoredKey } | undefined>;
  /** Of a key's states, that with the highest version counts. */
  putUsedKey(home: string, name: string, state: StoredKey, version: Version): Promise<unknown>;
  deleteUsedKey(home: string, key: string): Promise<unknown>;
  /** How long an idempotency key is kept. */
  usedKeysMs(): number;
  /** Whether a drop has removed this counter. */
  wasDropped(partition: string, counter: number): Promise<boolean>;
  /** Stores records with their versions, and keeps hints for the replicas that miss them. */
  publish(run: PackedGroup, level: WriteLevel): Promise<WrittenGroup>;
  /** Stores imported records on a majority, except those that are trimmed or fenced. */
  publishImported(records: PackedGroup): Promise<Loaded>;
  /** Reads counters at QUORUM, with erasers. Resolves to undefined if that fails, or needs more than one page. */
  readPage(partition: string, counters: IndexRange): Promise<readonly Uint8Array[] | undefined>;
  /** Reads the first records at or below a counter, in descending order, at QUORUM, with erasers. */
  readPageDown(partition: string, from: number): Promise<readonly Uint8Array[]>;
  /** The restores of all nodes, oldest first. */
  restores(): readonly UndoneWindow[];
  /** The highest counter on a majority of the replicas, or on all. */
  readHead(partition: string, level?: 'ALL'): Promise<number>;
  /** The highest trim watermark or fence among the replicas that respond. */
  readWatermark(partition: string): Promise<number>;
  /** Reports that records of the partition may be lost: from a counter on, or from before a time. */
  reportLoss(cause: LossEntry['cause'], partition: string, bounds: { fromId?: number; toMs?: number }): void;
  /** Tells the partition's consumers that records with this timestamp have only now been published, if that is late. */
  notePublished(partition: string, timeMs: number): Promise<void>;
}
