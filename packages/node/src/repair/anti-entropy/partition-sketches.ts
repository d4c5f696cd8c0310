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
import { HashColumn } from '../../common/hash-column.ts';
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

type Item = readonly [id: number, hash: number];

const NO_TRIM = -1;

export class PartitionSketches {
  readonly #kernel: DigestKernel;
  readonly #key: Uint8Array;
  /**
   * The entries, as columns: a dropped partition keeps its entry, and an object for each would take four times the
   * memory. An empty partition without watermarks has none, as if it were absent.
   */
  readonly #ids = new HashColumn();
  readonly #fingerprints = new HashColumn();
  readonly #names: string[] = [];
  readonly #peers: (readonly string[])[] = [];
  readonly #summaryHashes: number[] = [];
  readonly #trimHashes: number[] = [];
  readonly #freeRows: number[] = [];
  readonly #cells = new Map<string, Uint8Array>();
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
    return this.#fingerprints.find(fingerprint) !== undefined;
  }

  nameOf(id: number): string | undefined {
    const row = this.#ids.find(id);
    return row === undefined ? undefined : this.#names[row];
  }

  /** Replaces the items of distinct partitions. */
  update(changed: readonly PlacedPartition[]): void {
    const hashes = this.#hashes(changed.flatMap(textsOf));
    const [removed, added] = [new Map<string, Item[]>(), new Map<string, Item[]>()];
    for (const [i, { partition, summary, peers }] of changed.entries()) {
      const hashAt = (text: number): number =>
        Number(BigInt.asUintN(53, hashes.readBigUInt64LE((3 * i + text) * TAG_BYTES)));
      const id = hashAt(0);
      const before = this.#ids.find(id);
      if (before !== undefined) {
        this.#hasCollision ||= this.#names[before] !== partition;
        this.#collect(id, before, removed);
        this.#ids.delete(before);
        this.#fingerprints.delete(before);
        this.#freeRows.push(before);
      }
      if (summary === undefined || rowCount(summary.root) + summary.trimmedTo + summary.purgedTo === 0)
        continue;
      const row = this.#freeRows.pop() ?? this.#names.length;
      this.#ids.add(row, id);
      this.#fingerprints.add(row, fingerprintOf(summary));
      this.#names[row] = partition;
      this.#peers[row] = peers;
      this.#summaryHashes[row] = hashAt(2);
      this.#trimHashes[row] = summary.trimmedTo + summary.retried.length > 0 ? hashAt(1) : NO_TRIM;
      this.#collect(id, row, added);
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

  /** Collects an entry's items by scope. */
  #collect(id: number, row: number, items: Map<string, Item[]>): void {
    const [summaryHash, trimHash] = [this.#summaryHashes[row] as number, this.#trimHashes[row] as number];
    for (const peer of this.#peers[row] ?? []) items.getOrInsert(peer, []).push([id, summaryHash]);
    if (trimHash !== NO_TRIM) items.getOrInsert(TRIMS, []).push([id, trimHash]);
  }

  #add(scope: string, items: readonly Item[], sign: 1 | -1): void {
    const cells = this.#cells.getOrInsertComputed(
      scope,
      () => new Uint8Array(PARTITION_SYMBOLS_MAX * CELL_BYTES),
    );
    const ids = Float64Array.from(items, ([id]) => id);
    const tags = Buffer.alloc(items.length * TAG_BYTES);
    for (const [i, [, hash]] of items.entries()) tags.writeBigUInt64LE(BigInt(hash), i * TAG_BYTES);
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
