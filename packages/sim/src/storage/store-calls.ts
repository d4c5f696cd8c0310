/** Generates random calls to a store, which often collide on versions, keys and watermarks. */

import {
  appendKey,
  encodeFrame,
  formatVersion,
  type HintBatch,
  type LogRecord,
  type PackedGroup,
  packItems,
  putKey,
  type RecordKey,
  type RecordSource,
} from '@mendlog/core';
import type { MemoryStore } from '@mendlog/engine/memory-store';
import type { BlockStore } from '@mendlog/storage/engine';
import type { Random } from '../world/random.ts';

export const STORE_PARTITIONS = ['a', 'b', 'c'] as const;
const ORIGINS = ['0000000000001', '0000000000002'] as const;
const PUT_KEYS = ['k', 'k1', 'k2', 'ä', 'z'] as const;
const SOURCES: readonly RecordSource[] = [
  'write',
  'write',
  'write',
  'repair',
  { purgedTo: 10 },
  { purgedTo: 2 ** 30 },
];

export interface WriteCall {
  readonly groups: readonly PackedGroup[];
  readonly hints: readonly HintBatch[];
  readonly source: RecordSource;
}

export class StoreCalls {
  readonly #random: Random;
  readonly #oracle: MemoryStore;
  readonly #hasCollisions: boolean;
  /** The last frame that was generated for each partition and version. */
  readonly #frames = new Map<string, Uint8Array>();
  readonly #appendIds: Uint8Array[] = [];
  #serial = 0;

  /** With `hasCollisions`, different records share a version. */
  constructor(random: Random, oracle: MemoryStore, hasCollisions: boolean) {
    this.#random = random;
    this.#oracle = oracle;
    this.#hasCollisions = hasCollisions;
  }

  /** All put keys, and some of the append keys used so far. */
  someKeys(): RecordKey[] {
    const ids = this.#appendIds.filter(() => this.#random.chance(20 / this.#appendIds.length));
    return [...PUT_KEYS.map(putKey), ...ids.map(appendKey)];
  }

  write(): WriteCall {
    const random = this.#random;
    const groups = Array.from({ length: random.of([1, 1, 2, 3]) }, () => {
      const partition = random.of(STORE_PARTITIONS);
      return packItems(partition, [
        ...this.#run(partition),
        ...(random.chance(0.3) ? this.#run(partition) : []),
      ]);
    });
    const hint = {
      target: random.of(['n', 'n2']),
      createdAtMs: 1,
      attempts: 0,
      nextAttemptAtMs: 2,
      groups: [],
    };
    const hints = random.chance(0.1)
      ? [{ ...hint, ...(random.chance(0.5) && { payload: random.bytes(20) }) }]
      : [];
    return { groups, hints, source: random.of(SOURCES) };
  }

  /** Makes a random call other than a write. */
  other(store: BlockStore): Promise<unknown> {
    const random = this.#random;
    const partition = random.of(STORE_PARTITIONS);
    const { head = 0, trimmedTo = 0, fencedTo = 0, purgedTo = 0 } = this.#oracle.summary(partition) ?? {};
    const counter = random.between(trimmedTo, random.chance(0.1) ? head + 2 : (trimmedTo + head) >> 1);
    const hints = this.#oracle.hints({ limit: 2 });
    switch (
      random.weighted({ trim: 4, retried: 1, fence: 3, purge: 3, adopt: 1, discard: 0.3, hints: 1, note: 1 })
    ) {
      case 'trim':
        return store.trim(partition, counter);
      case 'retried':
        return store.trim(partition, trimmedTo, this.#oracle.retriedAppends(random.of(STORE_PARTITIONS)));
      case 'fence':
        return store.fence(partition, random.between(counter, head), purgedTo);
      case 'purge':
        return store.purge(partition, random.chance(0.9) ? fencedTo : counter);
      case 'adopt':
        return store.adoptPurge(partition, counter, (discard) =>
          discard(ORIGINS.map((origin) => ({ counter, origin }))),
        );
      case 'discard':
        return store.handover.discard(partition);
      case 'hints':
        return hints[0] && random.chance(0.3)
          ? store.putHint({ ...hints[0], attempts: 1 })
          : store.deleteHints(hints);
      case 'note':
        return store.putVoteNote({ storeId: `${this.#serial++}`, known: {} });
    }
  }

  #run(partition: string): Uint8Array[] {
    const random = this.#random;
    const head = this.#oracle.head(partition);
    const first = Math.max(1, head + random.of([1, 1, 1, 1, 4, 30, -random.below(8), -random.below(head)]));
    const [origin, timeMs] = [random.of(ORIGINS), 1000 + this.#serial];
    const kind = random.weighted({ plain: 1, append: 4, bound: 1, retry: 1.5, put: 2 });
    const [retried, attempt] = [this.#appendIds.length - 1 - random.below(30), random.below(3)];
    return Array.from({ length: random.of([1, 1, 2, 4, 9]) }, (_, i) => {
      const version = { counter: first + i, origin };
      const name = `${partition}/${formatVersion(version)}`;
      const known = this.#frames.get(name);
      if (known !== undefined && !(this.#hasCollisions && random.chance(0.2))) return known;
      const record = {
        version,
        timeMs,
        value: Buffer.from(`line ${this.#serial++} `.repeat(random.of([1, 1, 2, 12]))),
      };
      const earlier = kind === 'retry' ? this.#appendIds[retried + i] : undefined;
      let fields: Partial<LogRecord> = {};
      if (kind === 'put') {
        fields = { key: random.of(PUT_KEYS) };
        if (known === undefined && !this.#hasCollisions && random.chance(0.3))
          fields = { ...fields, tombstone: true, value: new Uint8Array(0) };
      } else if (kind !== 'plain')
        fields = {
          append: earlier ? { id: earlier, attempt } : { id: this.#newId(kind === 'bound'), attempt: 0 },
        };
      const frame = encodeFrame({ ...record, ...fields });
      this.#frames.set(name, frame);
      return frame;
    });
  }

  /**
   * Returns a new append ID. Sixteen consecutive IDs share a prefix, and so one row (a bucket) of the store's key
   * index.
   */
  #newId(isBound: boolean): Uint8Array {
    const { length } = this.#appendIds;
    const id = Buffer.concat([Buffer.alloc(8), isBound ? this.#random.bytes(8) : Buffer.alloc(8, 0x80)]);
    id.writeUInt32BE(((length >> 4) << 8) | (length & 15), 4);
    this.#appendIds.push(id);
    return id;
  }
}
