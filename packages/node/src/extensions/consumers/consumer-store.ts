/**
 * Stores consumers as keys of an internal partition, at QUORUM:
 *
 *   consumer/PARTITION/NAME   where it starts, and a random generation; written at creation and by a reset
 *   progress/PARTITION/NAME   its principal, owner and cursor; written by commits
 *   pattern/NAME/PRINCIPAL    a consumer over patterns: its dispatcher, workers and first runs
 *   tokens/PARTITION/NAME     the tokens that may run it; independent of the above
 *   imported/PARTITION        until when an import may have added old records; written by imports
 *
 * Progress counts only under its own generation, so a commit that races with a reset cannot undo it. A consumer over
 * patterns stores only progress, under PATTERN_GENERATION, so its positions do not count as consumers.
 */

import { hash } from 'node:crypto';
import {
  chunksOf,
  cursorPages,
  encodeDraft,
  formatVersion,
  frameIsTombstone,
  frameVersion,
  LIMITS,
  MendlogError,
  packItems,
  putKey,
  readFrame,
} from '@mendlog/core';
import { CONSUMERS_PARTITION, importedUntilKey, RESTRICTION_PREFIX } from '@mendlog/core/extensions';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { type Cursor, storedCursor } from '@mendlog/transport/tail';
import type { RecordService } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';

export interface Progress {
  readonly generation: string;
  /** Where the consumer resumes reading. Absent at the start of the partition. */
  readonly cursor?: Cursor | undefined;
  readonly position: number;
  /** The state of the partition that is handled entirely, as its changes report it. Set only by patterns. */
  readonly state?: string | undefined;
  /** The consumer skips the records that were written before this time. */
  readonly sinceMs?: number | undefined;
  /** The counter up to which records were trimmed, or older than `sinceMs`, when the consumer was created or reset. */
  readonly startsAfter?: number | undefined;
  /** Who first ran the consumer. Unless it is restricted, no other token that may only read can run it. */
  readonly principal?: string | undefined;
  /** The process that holds the lease. It may have died since. */
  readonly owner?: string | undefined;
  /** The duration of the owner's lease, if it is not the default. */
  readonly leaseMs?: number | undefined;
}

export interface StoredConsumer extends Progress {
  /** The version of the stored record, which changes with each write. */
  readonly version: string;
}

/** The names and patterns that a worker consumes, and those that it leaves out. */
export interface Selection {
  readonly patterns: readonly string[];
  readonly except: readonly string[];
}

export interface StoredPattern {
  /** A random ID of the dispatcher. */
  readonly dispatcher: string;
  /** The workers, some of which may have died, with the duration of their leases. */
  readonly workers: readonly (readonly [owner: string, leaseMs: number])[];
  /** The selections whose first run has stored its starts. */
  readonly started: readonly Selection[];
  /** The names and patterns that the tokens of the latest workers may read. */
  readonly readable: readonly string[];
}

export interface KeyedPattern {
  readonly key: string;
  readonly name: string;
  readonly pattern: StoredPattern;
}

export const PATTERN_GENERATION = 'pattern';
const PATTERN_PREFIX = 'pattern/';

/** Returns the key of a consumer over patterns. The principal is hashed, since it may be long. */
export function patternKey(name: string, principal: string | undefined): string {
  return `${name}/${principal === undefined ? '' : hash('sha256', principal, 'base64url')}`;
}

const KINDS = ['consumer', 'progress'] as const;
type Kind = (typeof KINDS)[number];

/** The most consumers that one read can fetch. Each takes two of the keys that a read may ask for. */
export const READ_CONSUMERS_MAX = LIMITS.rangesMax / KINDS.length;

/** Returns a consumer's ID: `PARTITION/NAME`. */
export function consumerId(partition: string, name: string): string {
  return `${partition}/${name}`;
}

/** Returns the partition in a consumer's ID. */
export function partitionOf(id: string): string {
  return id.slice(0, id.indexOf('/'));
}

export class ConsumerStore {
  readonly #records: Omit<RecordService, 'tails'>;

  constructor(records: Omit<RecordService, 'tails'>) {
    this.#records = records;
  }

  /** Reads each consumer's current progress, or undefined for one that does not exist. Rejects like a key read. */
  async read(ids: readonly string[], caller?: RequestCaller): Promise<(StoredConsumer | undefined)[]> {
    const keys = ids.flatMap((id) => KINDS.map((kind) => `${kind}/${id}`));
    const stored = (await this.#frames(keys, caller)).map(parsed);
    return ids.map((_, i) => {
      const [start, progress] = [stored[2 * i], stored[2 * i + 1]];
      return progress?.generation === (start?.generation ?? PATTERN_GENERATION) ? progress : start;
    });
  }

  /**
   * Reads, for each consumer, the IDs of the only tokens that may run it, or undefined if it is unrestricted. Rejects
   * like a key read.
   */
  async restrictions(ids: readonly string[], caller?: RequestCaller): Promise<(string[] | undefined)[]> {
    const frames = await this.#frames(
      ids.map((id) => RESTRICTION_PREFIX + id),
      caller,
    );
    return frames.map(jsonOf<string[]>);
  }

  /** Like firstIds(), for the restricted consumers. */
  restricted(prefix: string, limit: number, caller?: RequestCaller): Promise<string[]> {
    return this.firstIds({ prefix, limit }, caller, RESTRICTION_PREFIX);
  }

  /** Lists the IDs that begin with the prefix, of the keys under `start`. Stops after the page that reaches `limit`. */
  firstIds(wanted: Wanted, caller?: RequestCaller, start = 'consumer/'): Promise<string[]> {
    return firstOf(wanted, (page) => this.#ids(page, caller, start));
  }

  /** Like firstIds(), with the positions of the consumers over patterns. */
  positionIds(wanted: Wanted): Promise<string[]> {
    return firstOf(wanted, (page) => this.ids(page));
  }

  /** Reads the consumers over patterns whose keys begin with the prefix. Rejects like a range read. */
  async patterns(prefix: string, caller?: RequestCaller): Promise<KeyedPattern[]> {
    const range = { prefix: PATTERN_PREFIX + prefix, limit: LIMITS.rangesMax };
    const pages = cursorPages((after) =>
      this.#records.entries(CONSUMERS_PARTITION, { ...range, after }, 'QUORUM', caller),
    );
    return (await Array.fromAsync(pages)).flatMap(({ frames }) =>
      frames.flatMap((frame) => {
        const key = (readFrame(frame).key ?? '').slice(PATTERN_PREFIX.length);
        const pattern = jsonOf<StoredPattern>(frame);
        return pattern === undefined ? [] : { key, name: key.slice(0, key.indexOf('/')), pattern };
      }),
    );
  }

  async pattern(key: string): Promise<StoredPattern | undefined> {
    const [frame] = await this.#frames([PATTERN_PREFIX + key], undefined);
    return jsonOf(frame);
  }

  /** Stores a consumer over patterns, or deletes it. Rejects like a put. */
  writePattern(key: string, pattern: StoredPattern | undefined): Promise<void> {
    return this.#write([draftOf(PATTERN_PREFIX + key, pattern)], undefined);
  }

  /** Stores the IDs of the tokens that may run a consumer; null removes the restriction. Rejects like a put. */
  async restrict(id: string, tokens: readonly string[] | null, caller?: RequestCaller): Promise<void> {
    await this.#write([draftOf(RESTRICTION_PREFIX + id, tokens ?? undefined)], caller);
  }

  /**
   * Reads the time until which an import may have added old records to each partition, or 0 if none has. Rejects like a
   * key read.
   */
  async importedUntilMs(partitions: readonly string[], caller?: RequestCaller): Promise<number[]> {
    const frames = await this.#frames(partitions.map(importedUntilKey), caller);
    return frames.map((frame) => jsonOf<number>(frame) ?? 0);
  }

  /**
   * Records that an import may add old records to the partition until `untilMs`. Does nothing if the partition has no
   * consumer. Rejects like a put.
   */
  async noteImport(partition: string, untilMs: number): Promise<void> {
    const ids = await this.positionIds({ prefix: consumerId(partition, ''), limit: 1 });
    if (ids.length === 0 || ((await this.importedUntilMs([partition]))[0] ?? 0) >= untilMs) return;
    await this.#write([draftOf(importedUntilKey(partition), untilMs)], undefined);
  }

  /** A page of the IDs of all positions that begin with the prefix, in order. It may be empty although more follow. */
  async ids(page: IdsRequest, caller?: RequestCaller): Promise<IdsPage> {
    const pages = await Promise.all(KINDS.map((kind) => this.#ids(page, caller, `${kind}/`)));
    return mergePages(pages, page.limit);
  }

  async #ids(
    { prefix, after, limit }: IdsRequest,
    caller: RequestCaller | undefined,
    start: string,
  ): Promise<IdsPage> {
    const range = { prefix: start + prefix, after: after && start + after, limit };
    const { frames, next } = await this.#records.entries(CONSUMERS_PARTITION, range, 'QUORUM', caller);
    const ids = frames.map((frame) => (readFrame(frame).key ?? '').slice(start.length));
    return { ids, next: next?.slice(start.length) };
  }

  /**
   * Counts the consumers as the cluster's limit does: those of single partitions, whose IDs it returns in order, and those
   * over patterns. Rejects like a range read.
   */
  async count(caller?: RequestCaller): Promise<{ readonly ids: string[]; readonly used: number }> {
    const ids = await this.firstIds({ prefix: '', limit: Number.POSITIVE_INFINITY }, caller);
    return { ids, used: ids.length + (await this.patterns('', caller)).length };
  }

  /** Stores a consumer's starting point (kind `consumer`) or its progress. Rejects like a put. */
  write(kind: Kind, id: string, progress: Progress, caller?: RequestCaller): Promise<void> {
    return this.#write([draftOf(`${kind}/${id}`, fieldsOf(progress))], caller);
  }

  /** Stores the progress of up to LIMITS.batchRecordsMax positions at once. Rejects like a put. */
  async writeProgress(all: readonly (readonly [id: string, progress: Progress])[]): Promise<void> {
    const drafts = all.map(([id, progress]) => draftOf(`progress/${id}`, fieldsOf(progress)));
    if (drafts.length > 0) await this.#write(drafts, undefined);
  }

  delete(id: string, caller?: RequestCaller): Promise<void> {
    return this.#write(
      KINDS.map((kind) => draftOf(`${kind}/${id}`, undefined)),
      caller,
    );
  }

  async #frames(
    keys: readonly string[],
    caller: RequestCaller | undefined,
  ): Promise<(Uint8Array | undefined)[]> {
    const frames: (Uint8Array | undefined)[] = [];
    for (const chunk of chunksOf(keys, LIMITS.rangesMax)) {
      const queries = chunk.map((key) => ({ partition: CONSUMERS_PARTITION, key: putKey(key) }));
      for (const outcome of await this.#records.readKeys(queries, 'QUORUM', caller)) {
        if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
        frames.push(outcome.frame);
      }
    }
    return frames;
  }

  async #write(drafts: readonly Uint8Array[], caller: RequestCaller | undefined): Promise<void> {
    const groups = [packItems(CONSUMERS_PARTITION, drafts)];
    const [outcome] = await this.#records.write(groups, { level: 'QUORUM' }, caller);
    if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  }
}

interface Wanted {
  readonly prefix: string;
  readonly limit: number;
}

export interface IdsRequest extends Wanted {
  readonly after?: string | undefined;
}

export interface IdsPage {
  readonly ids: string[];
  readonly next: string | undefined;
}

/** Merges pages that begin at the same place. The result ends where the first of them does. */
export function mergePages(pages: readonly IdsPage[], limit: number): IdsPage {
  const [end] = pages.flatMap(({ next }) => next ?? []).sort();
  const all = [...new Set(pages.flatMap(({ ids }) => ids))]
    .filter((id) => end === undefined || id <= end)
    .sort();
  return all.length > limit ? { ids: all.slice(0, limit), next: all[limit - 1] } : { ids: all, next: end };
}

async function firstOf(
  { prefix, limit }: Wanted,
  read: (page: IdsRequest) => Promise<IdsPage>,
): Promise<string[]> {
  const ids: string[] = [];
  for await (const page of cursorPages((after) => read({ prefix, after, limit: LIMITS.rangesMax }))) {
    ids.push(...page.ids);
    if (ids.length >= limit) break;
  }
  return ids;
}

/** A put of a value as JSON, or a delete. */
function draftOf(key: string, value: unknown): Uint8Array {
  if (value === undefined) return encodeDraft({ key, tombstone: true, value: new Uint8Array(0) });
  return encodeDraft({ key, value: Buffer.from(JSON.stringify(value)) });
}

function fieldsOf(progress: Progress): Progress {
  const { generation, cursor, position, state, startsAfter, sinceMs, principal, owner, leaseMs } = progress;
  return { generation, cursor, position, state, startsAfter, sinceMs, principal, owner, leaseMs };
}

/** The reverse of draftOf(). */
function jsonOf<Value>(frame: Uint8Array | undefined): Value | undefined {
  if (frame === undefined || frameIsTombstone(frame)) return undefined;
  return JSON.parse(asBuffer(readFrame(frame).value).toString());
}

function parsed(frame: Uint8Array | undefined): StoredConsumer | undefined {
  const progress = jsonOf<Progress>(frame);
  if (frame === undefined || progress === undefined) return undefined;
  return { ...progress, cursor: storedCursor(progress.cursor), version: formatVersion(frameVersion(frame)) };
}
