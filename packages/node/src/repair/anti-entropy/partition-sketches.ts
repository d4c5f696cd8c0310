/**
 * Keeps sketches of this node's partitions, from which two nodes decode those that differ. They are the sketches that
 * find differing records (core's segment-sketch.ts), one level up: an item stands for a partition, and consists of a
 * hash of its name, its ID, and a hash of its state. Both are keyed with the cluster secret, so users cannot choose
 * them. A change replaces one item, whatever the number of partitions.
 *
 * There is a sketch for each peer, with the summaries of the partitions that are placed on both nodes. One more, TRIMS,
 * has the trim watermarks of all partitions, which a node keeps wherever they are placed.
 *
 * Invariant: a sketch is the sum of the items of the entries in its scope.
 *
 * Example: two nodes share 100,000 partitions, and 5 differ. That makes 10 items, which decode from 32 symbols.
 */

import {
  CELL_BYTES,
  type DigestKernel,
  type PartitionSummary,
  rowCount,
  symbolsBytesMax,
  TAG_BYTES,
} from '@mendlog/core';
import { EMPTY_REPLICA, SketchDecoder } from '@mendlog/core/repair';
import { fingerprintOf } from '@mendlog/storage/formats';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { PARTITION_SYMBOLS_MAX } from '../../protocol/peer-calls/repair-calls.ts';

/** The scope of the sketch of trim watermarks. Any other scope is a peer's ID. */
export const TRIMS = '';

interface PlacedPartition {
  readonly partition: string;
  /** Undefined if the store no longer has the partition. */
  readonly summary: PartitionSummary | undefined;
  /** The peers with which this node shares it. */
  readonly peers: readonly string[];
}

interface Entry {
  readonly partition: string;
  readonly peers: readonly string[];
  readonly fingerprint: number;
  readonly summaryHash: bigint;
  /** Undefined if nothing was trimmed. */
  readonly trimHash: bigint | undefined;
}

type Item = readonly [id: number, hash: bigint];

export class PartitionSketches {
  readonly #kernel: DigestKernel;
  readonly #key: Uint8Array;
  /** By ID. An empty partition without watermarks has none, as if it were absent. */
  readonly #entries = new Map<number, Entry>();
  readonly #cells = new Map<string, Uint8Array>();
  /** The number of entries with each fingerprint. */
  readonly #fingerprints = new Map<number, number>();
  #hasCollision = false;

  constructor(kernel: DigestKernel, key: Uint8Array) {
    this.#kernel = kernel;
    this.#key = key;
  }

  /** False once two names have had the same ID. Among 100,000 partitions, the odds of that are one in two million. */
  get isUsable(): boolean {
    return !this.#hasCollision;
  }

  hasFingerprint(fingerprint: number): boolean {
    return this.#fingerprints.has(fingerprint);
  }

  nameOf(id: number): string | undefined {
    return this.#entries.get(id)?.partition;
  }

  /** Replaces the items of distinct partitions. */
  update(changed: readonly PlacedPartition[]): void {
    const hashes = this.#hashes(changed.flatMap(textsOf));
    const [removed, added] = [new Map<string, Item[]>(), new Map<string, Item[]>()];
    for (const [i, { partition, summary, peers }] of changed.entries()) {
      const hashAt = (text: number): bigint => hashes.readBigUInt64LE((3 * i + text) * TAG_BYTES);
      const id = Number(BigInt.asUintN(53, hashAt(0)));
      const before = this.#entries.get(id);
      this.#hasCollision ||= before !== undefined && before.partition !== partition;
      if (before !== undefined) this.#count(id, before, removed, -1);
      this.#entries.delete(id);
      if (summary === undefined || rowCount(summary.root) + summary.trimmedTo + summary.purgedTo === 0)
        continue;
      const trimHash = summary.trimmedTo + summary.retried.length > 0 ? hashAt(1) : undefined;
      const entry = {
        partition,
        peers,
        fingerprint: fingerprintOf(summary),
        summaryHash: hashAt(2),
        trimHash,
      };
      this.#entries.set(id, entry);
      this.#count(id, entry, added, 1);
    }
    for (const [scope, items] of added) this.#add(scope, items, 1);
    for (const [scope, items] of removed) this.#add(scope, items, -1);
  }

  /** The first symbols of a sketch, as a message. */
  symbols(scope: string, count: number): Uint8Array {
    const message = new Uint8Array(symbolsBytesMax(count));
    return message.slice(0, this.#kernel.encodeSymbols(this.#first(scope, count), 0, message));
  }

  /**
   * Decodes the difference from a peer's symbols: the partitions whose items only this node has, and the IDs of the
   * items that only the peer has. Returns undefined if that needs more symbols. Throws MALFORMED.
   */
  decode(scope: string, message: Uint8Array, count: number): { here: string[]; there: number[] } | undefined {
    const decoder = new SketchDecoder(this.#kernel, { symbolsMax: count });
    if (!decoder.push(message, this.#first(scope, count))) return undefined;
    const items = decoder.items();
    const idsOn = (wanted: string) => items.flatMap(({ side, counter }) => (side === wanted ? counter : []));
    const here = idsOn('here').map((id) => this.nameOf(id));
    return here.every((name) => name !== undefined) ? { here, there: idsOn('there') } : undefined;
  }

  #first(scope: string, count: number): Uint8Array {
    return this.#cells.get(scope)?.subarray(0, count * CELL_BYTES) ?? new Uint8Array(count * CELL_BYTES);
  }

  /** Counts an entry's fingerprint in or out, and collects its items by scope. */
  #count(id: number, entry: Entry, items: Map<string, Item[]>, sign: 1 | -1): void {
    const count = (this.#fingerprints.get(entry.fingerprint) ?? 0) + sign;
    if (count === 0) this.#fingerprints.delete(entry.fingerprint);
    else this.#fingerprints.set(entry.fingerprint, count);
    for (const peer of entry.peers) items.getOrInsert(peer, []).push([id, entry.summaryHash]);
    if (entry.trimHash !== undefined) items.getOrInsert(TRIMS, []).push([id, entry.trimHash]);
  }

  #add(scope: string, items: readonly Item[], sign: 1 | -1): void {
    const cells = this.#cells.getOrInsertComputed(
      scope,
      () => new Uint8Array(PARTITION_SYMBOLS_MAX * CELL_BYTES),
    );
    const ids = Float64Array.from(items, ([id]) => id);
    const tags = Buffer.alloc(items.length * TAG_BYTES);
    for (const [i, [, hash]] of items.entries()) tags.writeBigUInt64LE(hash, i * TAG_BYTES);
    this.#kernel.addToSketch(cells, 0, ids, tags, sign);
    // The first symbol holds every item.
    if (cells.subarray(0, CELL_BYTES).every((byte) => byte === 0)) this.#cells.delete(scope);
  }

  #hashes(texts: readonly string[]): Buffer {
    let end = 0;
    const ends = Uint32Array.from(texts, (text) => {
      end += Buffer.byteLength(text);
      return end;
    });
    const hashes = Buffer.alloc(texts.length * TAG_BYTES);
    this.#kernel.tags(this.#key, Buffer.from(texts.join('')), ends, hashes);
    return hashes;
  }
}

/** The texts that are hashed for a partition's ID, its trim and its summary. Each extends the one before it. */
function textsOf({ partition, summary }: PlacedPartition): [string, string, string] {
  const { root, trimmedTo, purgedTo, retried } = summary ?? EMPTY_REPLICA;
  const trim = `${partition} ${trimmedTo} ${asBuffer(retried).toString('hex')}`;
  return [partition, trim, `${trim} ${purgedTo} ${asBuffer(root).toString('hex')}`];
}
