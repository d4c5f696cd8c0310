/**
 * Reads and writes the internal partitions that hold the registers and idempotency keys of serial partitions. This node
 * coordinates each step itself, and the steps that owners take at the same time share one call, and so one flush. The
 * owners have admitted the requests, so no step is refused for lack of capacity.
 */
import {
  allRows,
  cursorPages,
  type Draft,
  decodePacked,
  draftBytes,
  draftOf,
  encodeDrafts,
  frameCounter,
  keyRangeOf,
  keyText,
  LIMITS,
  MendlogError,
  putKey,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  versionAfter,
} from '@mendlog/core';
import type { KeyOutcome, KeyQuery, WriteOrder, WriteOutcome } from '@mendlog/core/quorum';
import { SharedCalls } from '@mendlog/transport/shared-calls';
import { KEYS_BYTES_MAX } from '../../protocol/packed-writes.ts';
import type { WrittenGroup } from '../../protocol/record-service.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { RegisterStore } from '../../quorum/compare-and-set-register.ts';
import type { Uses } from '../../replica/extension-host.ts';

export type RegisterStoresParts = Uses<
  'peers' | 'placement' | 'records' | 'quorumWrites' | 'keyReads' | 'survey' | 'findLost'
>;

export type ReadKeys = (queries: readonly KeyQuery[]) => Promise<readonly KeyOutcome[]>;

interface Put {
  readonly partition: string;
  readonly drafts: readonly Draft[];
  readonly floor: number;
}

/** A view of one partition. Each of its puts is above all the records that it has read or written. */
export interface StoreView extends RegisterStore {
  /** The highest counter of those. */
  counter: number;
  first(prefix: string, except?: readonly string[]): Promise<Uint8Array | undefined>;
}

/** The keys that one step of a listing reads or deletes. */
const PAGE_KEYS = 64;
const NO_VALUE = new Uint8Array(0);
/** Covers no records, for an outline that is read only for its head and watermark. */
const LAST_ROW = { level: 1, range: { from: allRows(1).to, to: allRows(1).to } };

export class RegisterStores {
  /** Reads keys at QUORUM. Only keys after the first can fail with TOO_LARGE. */
  readonly readKeys: ReadKeys;
  readonly #parts: RegisterStoresParts;
  readonly #puts = new SharedCalls<Put, WriteOutcome, WriteOrder>({
    loadOf: ({ drafts }) =>
      Math.max(draftBytes(drafts[0] as Draft) / LIMITS.batchBytesTarget, 1 / LIMITS.rangesMax),
  });

  constructor(parts: RegisterStoresParts) {
    this.#parts = parts;
    this.readKeys = sharedKeyReads(parts.keyReads);
  }

  /** The level is that of `first()`. */
  view(partition: string, level: 'ONE' | 'QUORUM' = 'QUORUM'): StoreView {
    const view = {
      counter: 0,
      put: async (key: string, value: string | Uint8Array) => {
        const version = await this.put(partition, key, value, view.counter);
        view.counter = Math.max(view.counter, version.counter);
        return version;
      },
      get: async (key: string) => {
        const [outcome] = await this.readKeys([{ partition, key: putKey(key) }]);
        if (outcome?.ok) return outcome.frame;
        throw errorOf(outcome);
      },
      first: async (prefix: string, except?: readonly string[]) => {
        const page = (after: string | undefined) =>
          this.#parts.records.entries(partition, { prefix, except, after, limit: 1 }, level);
        for await (const { frames } of cursorPages(page)) {
          if (frames[0] === undefined) continue;
          view.counter = Math.max(view.counter, frameCounter(frames[0]));
          return frames[0];
        }
        return undefined;
      },
    };
    return view;
  }

  /** Puts a key at QUORUM. An empty value starts a ballot, so it follows all acknowledged puts. */
  put(partition: string, key: string, value: string | Uint8Array, floor = 0): Promise<Version> {
    const draft = draftOf({ key, value: typeof value === 'string' ? Buffer.from(value) : value });
    const { peers, placement } = this.#parts;
    // A state only has to follow the earlier ones under its key, which this node has written, so it needs no counter
    // round. The round does keep a node that is not a replica above the fence.
    const isCausal = value.length > 0 && placement.replicaSet(partition).includes(peers.self);
    return this.#write({ partition, drafts: [draft], floor }, isCausal ? 'causal' : 'real-time');
  }

  delete(partition: string, key: string): Promise<Version> {
    const drafts = [draftOf({ key, tombstone: true, value: NO_VALUE })];
    return this.#write({ partition, drafts, floor: 0 }, 'real-time');
  }

  /** Yields pages of the keys that may be live. It reads no value, so a corrupt one does no harm. */
  async *keys(partition: string, prefix: string, start?: string): AsyncGenerator<string[]> {
    const how = { level: 'QUORUM', caller: LOCAL_CALLER, scans: true } as const;
    const pages = cursorPages(async (after) => {
      const range = keyRangeOf({ prefix, after, limit: PAGE_KEYS });
      const { keys, last } = await this.#parts.survey.keys(partition, range, how);
      return { keys, next: last && keyText(last.subarray(1)) };
    }, start);
    for await (const { keys } of pages) yield keys.map((key) => keyText(key.subarray(1)));
  }

  /** The highest head and watermarks among the replicas that the level needs, and whether one has a put or delete. */
  async bounds(
    partition: string,
    level: 'QUORUM' | 'ALL' = 'QUORUM',
  ): Promise<{ head: number; trimmedTo: number; purgedTo: number; hasKeys: boolean }> {
    const outlines = [
      ...(await this.#parts.survey.outlines({ partition, ...LAST_ROW }, level, LOCAL_CALLER)).values(),
    ];
    return {
      head: Math.max(...outlines.map(({ head }) => head)),
      trimmedTo: Math.max(...outlines.map(({ trimmedTo }) => trimmedTo)),
      purgedTo: Math.max(...outlines.map(({ purgedTo = 0 }) => purgedTo)),
      hasKeys: outlines.some(({ hasKeys }) => hasKeys),
    };
  }

  /** Deletes the keys with a prefix that sort after `start`. */
  async deleteAll(partition: string, prefix: string, start?: string): Promise<void> {
    for await (const keys of this.keys(partition, prefix, start))
      await Promise.all(keys.map((key) => this.delete(partition, key)));
  }

  /** The keys whose record is corrupt on every replica. Rejects unless all replicas can tell. */
  async lostKeys(partition: string): Promise<string[]> {
    const { records, findLost } = this.#parts;
    const keys: string[] = [];
    for (let from: Version | undefined = VERSION_LOWEST; from !== undefined;) {
      const range = { from, to: VERSION_HIGHEST, limit: LIMITS.rangesMax };
      try {
        from = (await records.scan(partition, range, 'QUORUM')).next as Version | undefined;
      } catch (thrown) {
        const lost = await findLost(partition, range);
        const last = lost.versions.at(-1);
        if (last === undefined || !lost.isCertain) throw thrown;
        keys.push(...lost.keys);
        from = versionAfter(last);
      }
    }
    return keys;
  }

  async #write(put: Put, order: WriteOrder): Promise<Version> {
    const outcome = await this.#puts.submit(order, put, (puts) =>
      this.#parts.quorumWrites.write(decodePacked(encodeDrafts(puts)), {
        level: 'QUORUM',
        order,
        isAdmitted: true,
      }),
    );
    const { firstCounter: counter, origin } = written(outcome);
    return { counter, origin };
  }
}

function sharedKeyReads(keyReads: RegisterStoresParts['keyReads']): ReadKeys {
  const read = (queries: readonly KeyQuery[]) =>
    keyReads.read(queries, 'QUORUM', {
      repair: 'blocking',
      bytesMax: KEYS_BYTES_MAX,
      isAdmitted: true,
    });
  const calls = new SharedCalls<readonly KeyQuery[], KeyOutcome[]>({
    loadOf: ({ length }) => length / LIMITS.rangesMax,
  });
  const readAll = async (lists: readonly (readonly KeyQuery[])[]): Promise<KeyOutcome[][]> => {
    const outcomes = await read(lists.flat());
    let end = 0;
    return lists.map(({ length }) => {
      end += length;
      return outcomes.slice(end - length, end);
    });
  };
  return async (queries) => {
    const outcomes = await calls.submit('', queries, readAll);
    const [first] = outcomes;
    return first?.ok === false && first.error.code === 'TOO_LARGE' ? await read(queries) : outcomes;
  };
}

export function written(outcome: WriteOutcome | undefined): WrittenGroup {
  if (outcome?.ok) return outcome;
  throw errorOf(outcome);
}

export function errorOf(outcome: Extract<WriteOutcome, { ok: false }> | undefined): MendlogError {
  return MendlogError.fromShape(
    outcome?.error ?? { code: 'INTERNAL', message: 'a shared call had no outcome' },
  );
}
