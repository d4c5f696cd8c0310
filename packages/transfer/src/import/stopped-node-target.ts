/** A partition in the store of a stopped node as the target of an import. */

import { randomBytes } from 'node:crypto';
import {
  checkNames,
  decodeFrame,
  encodeFrame,
  frameIsTombstone,
  type IndexRange,
  isSerialPartition,
  type Loaded,
  type LogRecord,
  MendlogError,
  namesOf,
  originFromBits,
  packItems,
  putKey,
  readFrame,
  type Version,
} from '@mendlog/core';
import { type CatalogSlot, type SettingsPatch, updatedEntry } from '@mendlog/core/cluster';
import {
  CONSUMERS_PARTITION,
  expectNotBallots,
  type Retention,
  RULES_ENTRY,
  ruleFor,
} from '@mendlog/core/extensions';
import type { Chunks } from '@mendlog/node/decoded-input';
import { ExpiredRecords } from '../backup/expired-records.ts';
import { hasOtherNodes, type MemberStore } from '../offline/other-nodes.ts';
import { recordPages } from '../offline/record-pages.ts';
import type { OptionsState } from './exported-options.ts';
import { IMPORT_OPTIONS, type ImportOptions, type ImportResult, importLines } from './import-lines.ts';
import type { Holdings, ImportTarget, RuleOptions } from './import-rules.ts';

/**
 * A store to import into. If it has a cluster layout, the import checks it for other nodes, which may hold newer values
 * of the keys.
 */
export interface ImportingStore extends MemberStore {
  readonly lineage?: { readonly backupMs: number | undefined; noteImport(partition: string): void };
}

const OPTION_NAMES = namesOf<ImportOptions>(IMPORT_OPTIONS);

/**
 * Imports an exported partition into a store. Applies the export in batches, flushing each before reading
 * more. Rejects with MALFORMED and a line number for an invalid line, with BAD_REQUEST if the export contains
 * a different partition, another node may have newer values, or records were left out, with BAD_CONFIG if
 * retention would delete them or the target cannot take the export's options, and with the errors of Store.apply(). Batches
 * applied before an error stay, as the message reports; importing them again adds nothing.
 */
export async function importPartition(
  store: ImportingStore,
  chunks: Chunks,
  options: ImportOptions = {},
): Promise<ImportResult> {
  checkNames('importPartition', options, OPTION_NAMES);
  const open = (partition: string, head: number) =>
    new StoppedNodeTarget(store, partition, { ...options, head });
  return await importLines(chunks, open, options);
}

class StoppedNodeTarget implements ImportTarget {
  readonly partition: string;
  readonly hasUnseenNodes: boolean;
  readonly mayMissErasures: boolean;
  readonly #store: ImportingStore;
  /** The nodes that may hold newer values of the keys. With `overwrite`, the caller vouches that none does. */
  readonly #rivals: readonly string[];
  /** A fresh origin for what this import writes, so that no version is issued twice. */
  readonly #origin = originFromBits(randomBytes(8).readBigUInt64BE());
  /** The export's head. Rewritten values go above it, where no later line replaces them by accident. */
  readonly #exportedHead: number;

  constructor(store: ImportingStore, partition: string, { overwrite, head }: RuleOptions & { head: number }) {
    expectNotBallots(partition);
    if (isSerialPartition(partition))
      throw new MendlogError(
        'BAD_REQUEST',
        `only a running node can import into the serial partition ${partition}: start it, and import with --cluster (importIntoCluster)`,
      );
    this.partition = partition;
    this.#store = store;
    this.#exportedHead = head;
    this.#rivals = overwrite ? [] : (store.layout?.()?.nodes ?? []);
    this.hasUnseenNodes = this.#rivals.length > 1;
    // An existing partition is being mended.
    this.mayMissErasures = this.hasUnseenNodes && store.head(partition) === 0;
    store.lineage?.noteImport(partition);
  }

  async optionsState(): Promise<OptionsState> {
    const [store, partition] = [this.#store, this.partition];
    const slot = store.catalog().find((entry) => entry.partition === partition);
    const hasRecords = store.head(partition) > store.trimmedTo(partition);
    // A member of a cluster changes no options, so they need not be fitted to it.
    const nodes = hasOtherNodes(store) ? Number.POSITIVE_INFINITY : 1;
    return { options: slot?.exists ? slot.options : undefined, hasRecords, nodes, replicationFactor: nodes };
  }

  /** Commits the options to the catalog, which a node may do alone only if it is the whole cluster. */
  async setOptions(patch: SettingsPatch, replicationFactor?: number): Promise<void> {
    const [store, partition] = [this.#store, this.partition];
    const slots = store.catalog();
    const slot = slots.find((entry) => entry.partition === partition);
    if (hasOtherNodes(store) || slot?.accepted !== undefined)
      throw new MendlogError(
        'BAD_CONFIG',
        `only the running cluster can give ${partition} the options of the export: import with --cluster (importIntoCluster), or leave them out with --keep-options (keepOptions)`,
      );
    const clock = slots.reduce(
      (highest, { version, promised }) => Math.max(highest, version.counter, promised?.counter ?? 0),
      0,
    );
    const version = { counter: clock + 1, origin: this.#origin };
    const entry = updatedEntry(slot, patch);
    const options = { ...entry.options, ...(replicationFactor && { replicationFactor }) };
    await store.putCatalogEntries([{ partition, version, ...entry, options, chosen: true }]);
  }

  batchesOf(frames: readonly Uint8Array[]): Iterable<readonly Uint8Array[]> {
    return [frames];
  }

  async holdings(records: readonly LogRecord[]): Promise<Holdings> {
    const { head = 0, trimmedTo = 0, purgedTo = 0 } = this.#store.summary(this.partition) ?? {};
    const copies = records.map(({ version }) => (version.counter <= head ? this.#read(version) : undefined));
    const unsafe = new Set(
      records.filter(({ version }, i) => copies[i] === undefined && this.#holds(version)),
    );
    const names = records.flatMap(({ key }) => key ?? []);
    const keys = new Map<string, LogRecord | 'corrupt'>();
    for (const [i, state] of this.#store.keyStates(this.partition, names.map(putKey)).entries()) {
      if (state === 'absent') continue;
      const frame = typeof state === 'object' ? this.#read(state.version) : undefined;
      keys.set(names[i] as string, frame === undefined ? 'corrupt' : decodeFrame(frame));
    }
    const { retention } = this.#optionsOf(this.partition);
    return { head, trimmedTo, purgedTo, retention, copies, unsafe, keys };
  }

  async limits(own: Retention | undefined): Promise<ExpiredRecords> {
    return new ExpiredRecords(own, ruleFor(this.#optionsOf(RULES_ENTRY).rules ?? [], this.partition));
  }

  async load(frames: readonly Uint8Array[]): Promise<Loaded> {
    if (this.hasUnseenNodes) for (const frame of frames) this.#expectNoRival(decodeFrame(frame));
    const { added, trimmed, fenced } = await this.#store.apply([packItems(this.partition, frames)], []);
    return { added, trimmedTo: trimmed[0]?.trimmedTo ?? 0, fencedTo: fenced[0]?.fencedTo ?? 0 };
  }

  async rewrite(records: ReadonlyMap<string, LogRecord>): Promise<void> {
    const first = Math.max(this.#exportedHead, this.#store.head(this.partition)) + 1;
    const [origin, timeMs] = [this.#origin, Date.now()];
    const frames = Array.from(records.values(), (record, i) =>
      encodeFrame({ ...record, timeMs, version: { counter: first + i, origin } }),
    );
    await this.#store.apply([packItems(this.partition, frames)], []);
  }

  async countersOf(partition: string): Promise<IndexRange> {
    return { from: this.#store.trimmedTo(partition) + 1, to: this.#store.head(partition) };
  }

  async *pagesOf(partition: string): AsyncIterable<readonly Uint8Array[]> {
    for (const { frames } of recordPages(this.#store, partition)) yield frames;
  }

  async *internalKeys(prefix: string): AsyncIterable<readonly Uint8Array[]> {
    for await (const frames of this.pagesOf(CONSUMERS_PARTITION))
      yield frames.filter((frame) => !frameIsTombstone(frame) && readFrame(frame).key?.startsWith(prefix));
  }

  #optionsOf(name: string): CatalogSlot['options'] {
    return this.#store.catalog().find(({ partition }) => partition === name)?.options ?? {};
  }

  #read(version: Version): Uint8Array | undefined {
    return this.#store.readVersions(this.partition, [version], 1)[0];
  }

  /** Whether the store has a record with this version, even a corrupt one. */
  #holds(version: Version): boolean {
    if (version.counter > this.#store.head(this.partition)) return false;
    return this.#store.list(this.partition, { from: version, to: version, limit: 1 }).entries.length > 0;
  }

  /** Throws BAD_REQUEST if the record could replace a value that only other nodes have, since its counter may be higher. */
  #expectNoRival({ key, version }: LogRecord): void {
    const { trimmedTo = 0, fencedTo = 0 } = this.#store.summary(this.partition) ?? {};
    if (key === undefined || version.counter <= Math.max(trimmedTo, fencedTo) || this.#holds(version)) return;
    throw new MendlogError(
      'BAD_REQUEST',
      `this data belongs to a cluster (${this.#rivals.join(', ')}), and another node may have a newer value of the key ` +
        `${JSON.stringify(key)} than this node has; once this node has caught up with the others, use --overwrite to import the exported value anyway`,
    );
  }
}
