/**
 * One number for all that a replica shares with a peer, small enough to travel with every heartbeat.
 *
 *   partition --> fingerprint of root and watermarks --> sum of its bucket --> sum of all buckets
 *
 * Replicas of a partition that is being written differ most of the time, and nothing is wrong. So only quiet partitions
 * count: one that has changed is busy, and left out until a whole turn has passed without a change.
 */

export const ROOT_BUCKETS = 256;
/** Fingerprints and their sums are below it. */
const MODULUS = 2 ** 48;
/** Partitions that become quiet in one turn; others wait for the next. */
const QUIETED_MAX = 4096;
/** No further bucket is listed once an answer has so many partitions. */
const LISTED_ENOUGH = 2048;
/** In place of a fingerprint. */
const BUSY = -1;

export interface RootSumsPorts {
  /** The other replicas of a partition; none where this node is not one. */
  peersOf(partition: string): readonly string[];
  /** 48 bits that are equal on equal replicas; 0 where nothing is known of the partition. */
  fingerprintOf(partition: string): number;
}

export interface ListedBucket {
  readonly bucket: number;
  readonly fingerprints: readonly (readonly [partition: string, fingerprint: number])[];
}

export interface RootDifference {
  readonly partition: string;
  /** The same for as long as neither replica changes. */
  readonly state: string;
}

interface Counted {
  readonly peers: readonly string[];
  readonly fingerprint: number;
}

export class RootSums {
  readonly #ports: RootSumsPorts;
  readonly #buckets = new Map<number, Map<string, Counted>>();
  readonly #sums = new Map<string, { total: number; readonly buckets: number[] }>();
  readonly #busy = new Set<string>();

  constructor(ports: RootSumsPorts) {
    this.#ports = ports;
  }

  get busy(): ReadonlySet<string> {
    return this.#busy;
  }

  /** `changed` are the partitions whose records, watermarks or replicas have changed since the turn before. */
  turn(changed: ReadonlySet<string>): void {
    const quiet = [...this.#busy].filter((partition) => !changed.has(partition));
    for (const partition of quiet.slice(0, QUIETED_MAX)) {
      this.#busy.delete(partition);
      this.#count(partition, this.#ports.fingerprintOf(partition));
    }
    for (const partition of changed) {
      if (!this.#busy.has(partition)) this.#count(partition, BUSY);
      this.#busy.add(partition);
    }
  }

  sumsFor(peer: string): { readonly total: number; readonly buckets: readonly number[] } {
    return this.#sumsFor(peer);
  }

  /** Some of the buckets of which a peer has other sums, going round from the `first`. */
  listDiffering(peer: string, theirs: readonly number[], first: number): ListedBucket[] {
    const { buckets } = this.sumsFor(peer);
    const listed: ListedBucket[] = [];
    for (let i = 0, partitions = 0; i < ROOT_BUCKETS && partitions < LISTED_ENOUGH; i++) {
      const bucket = (first + i) % ROOT_BUCKETS;
      if (buckets[bucket] === theirs[bucket]) continue;
      const fingerprints = [...this.#shared(peer, bucket)];
      listed.push({ bucket, fingerprints });
      partitions += fingerprints.length;
    }
    return listed;
  }

  /** The partitions of a peer's bucket that are quiet there and here, and not the same. */
  differences(peer: string, { bucket, fingerprints }: ListedBucket): RootDifference[] {
    const [ours, theirs] = [this.#shared(peer, bucket), new Map(fingerprints)];
    return [...new Set([...ours.keys(), ...theirs.keys()])].flatMap((partition) => {
      const [here, there] = [ours.get(partition) ?? 0, theirs.get(partition) ?? 0];
      return here === there || here === BUSY || there === BUSY
        ? []
        : { partition, state: `${here} ${there}` };
    });
  }

  #shared(peer: string, bucket: number): Map<string, number> {
    const shared = new Map<string, number>();
    for (const [partition, { peers, fingerprint }] of this.#buckets.get(bucket) ?? [])
      if (peers.includes(peer)) shared.set(partition, fingerprint);
    return shared;
  }

  #count(partition: string, fingerprint: number): void {
    const bucket = bucketOf(partition);
    const counted = this.#buckets.get(bucket) ?? new Map<string, Counted>();
    const before = counted.get(partition);
    if (before !== undefined) this.#add(bucket, before, -1);
    const now = { peers: this.#ports.peersOf(partition), fingerprint };
    this.#add(bucket, now, 1);
    this.#buckets.set(bucket, counted.set(partition, now));
  }

  #add(bucket: number, { peers, fingerprint }: Counted, sign: 1 | -1): void {
    if (fingerprint === BUSY) return;
    const more = MODULUS + sign * fingerprint;
    for (const peer of peers) {
      const sums = this.#sumsFor(peer);
      sums.buckets[bucket] = ((sums.buckets[bucket] as number) + more) % MODULUS;
      sums.total = (sums.total + more) % MODULUS;
    }
  }

  #sumsFor(peer: string) {
    const sums = this.#sums.get(peer) ?? { total: 0, buckets: new Array<number>(ROOT_BUCKETS).fill(0) };
    this.#sums.set(peer, sums);
    return sums;
  }
}

/** FNV-1a of the name, which is ASCII. */
function bucketOf(partition: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < partition.length; i++) hash = Math.imul(hash ^ partition.charCodeAt(i), 0x01000193);
  return (hash >>> 0) % ROOT_BUCKETS;
}
