/**
 * Stores consumers as keys of an internal partition, at QUORUM:
 *
 *   consumer/PARTITION/NAME   where it starts, and a random generation; written at creation and by a reset
 *   progress/PARTITION/NAME   its principal, owner and cursor; written by commits
 *   tokens/PARTITION/NAME     the tokens that may run it; independent of the two above
 *   imported/PARTITION        until when an import may have added old records; written by imports
 *
 * Progress counts only under its own generation, so a commit that races with a reset cannot undo it.
 */

import {
  cursorPages,
  encodeDraft,
  formatVersion,
  frameIsTombstone,
  LIMITS,
  MendlogError,
  packItems,
  putKey,
  readFrame,
} from '@mendlog/core';
import { CONSUMERS_PARTITION, importedUntilKey, RESTRICTION_PREFIX } from '@mendlog/core/extensions';
import { asBuffer } from '@mendlog/transport/as-buffer';
import type { TailCursor } from '@mendlog/transport/tail';
import type { RecordService } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';

export interface Progress {
  readonly generation: string;
  /** Where the consumer resumes reading. Absent at the start of the partition. */
  readonly cursor?: TailCursor | undefined;
  readonly position: number;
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
  readonly #records: RecordService;

  constructor(records: RecordService) {
    this.#records = records;
  }

  /** Reads each consumer's current progress, or undefined for one that does not exist. Rejects like a key read. */
  async read(ids: readonly string[], caller?: RequestCaller): Promise<(StoredConsumer | undefined)[]> {
    const keys = ids.flatMap((id) => KINDS.map((kind) => `${kind}/${id}`));
    const stored = (await this.#frames(keys, caller)).map(parsed);
    return ids.map((_, i) => {
      const [start, progress] = [stored[2 * i], stored[2 * i + 1]];
      return start !== undefined && progress?.generation === start.generation ? progress : start;
    });
  }

  /**
   * Reads, for each consumer, the IDs of the only tokens that may run it, or undefined if it is unrestricted. Rejects
   * like a key read.
   */
  async restrictions(ids: readonly string[], caller?: RequestCaller): Promise<(string[] | undefined)[]> {
    const frames =
      ids.length === 0
        ? []
        : await this.#frames(
            ids.map((id) => RESTRICTION_PREFIX + id),
            caller,
          );
    return frames.map((frame) =>
      frame === undefined || frameIsTombstone(frame)
        ? undefined
        : JSON.parse(asBuffer(readFrame(frame).value).toString()),
    );
  }

  /** Like firstIds(), for the restricted consumers. */
  restricted(prefix: string, limit: number, caller?: RequestCaller): Promise<string[]> {
    return this.firstIds({ prefix, limit }, caller, RESTRICTION_PREFIX);
  }

  /** Lists the IDs that begin with the prefix. Stops after the page that reaches `limit`. */
  async firstIds(
    { prefix, limit }: { prefix: string; limit: number },
    caller?: RequestCaller,
    start?: string,
  ): Promise<string[]> {
    const ids: string[] = [];
    const pages = cursorPages((after) => this.ids({ prefix, after, limit: LIMITS.rangesMax }, caller, start));
    for await (const page of pages) {
      ids.push(...page.ids);
      if (ids.length >= limit) break;
    }
    return ids;
  }

  /** Stores the IDs of the tokens that may run a consumer; null removes the restriction. Rejects like a put. */
  async restrict(id: string, tokens: readonly string[] | null, caller?: RequestCaller): Promise<void> {
    const key = RESTRICTION_PREFIX + id;
    const value = Buffer.from(tokens === null ? '' : JSON.stringify(tokens));
    await this.#write([encodeDraft({ key, value, ...(tokens === null && { tombstone: true }) })], caller);
  }

  /**
   * Reads the time until which an import may have added old records to the partition, or 0 if none has. Rejects like a
   * key read.
   */
  async importedUntilMs(partition: string, caller?: RequestCaller): Promise<number> {
    const [frame] = await this.#frames([importedUntilKey(partition)], caller);
    return frame === undefined ? 0 : Number(asBuffer(readFrame(frame).value).toString());
  }

  /**
   * Records that an import may add old records to the partition until `untilMs`. Does nothing if the partition has no
   * consumer. Rejects like a put.
   */
  async noteImport(partition: string, untilMs: number): Promise<void> {
    const ids = await this.firstIds({ prefix: consumerId(partition, ''), limit: 1 });
    if (ids.length === 0 || (await this.importedUntilMs(partition)) >= untilMs) return;
    const value = Buffer.from(String(untilMs));
    await this.#write([encodeDraft({ key: importedUntilKey(partition), value })], undefined);
  }

  /** A page of the IDs that begin with the prefix, in order. It may be empty although more follow. */
  async ids(
    { prefix, after, limit }: { prefix: string; after?: string | undefined; limit: number },
    caller?: RequestCaller,
    start = 'consumer/',
  ): Promise<{ readonly ids: string[]; readonly next: string | undefined }> {
    const range = { prefix: start + prefix, after: after && start + after, limit };
    const { frames, next } = await this.#records.entries(CONSUMERS_PARTITION, range, 'QUORUM', caller);
    const ids = frames.map((frame) => (readFrame(frame).key ?? '').slice(start.length));
    return { ids, next: next?.slice(start.length) };
  }

  /** The IDs of all consumers, in order. Rejects like a range read. */
  allIds(caller?: RequestCaller): Promise<string[]> {
    return this.firstIds({ prefix: '', limit: Number.POSITIVE_INFINITY }, caller);
  }

  /** Stores a consumer's starting point (kind `consumer`) or its progress. Rejects like a put. */
  async write(kind: Kind, id: string, progress: Progress, caller?: RequestCaller): Promise<void> {
    const { generation, cursor, position, startsAfter, sinceMs, principal, owner, leaseMs } = progress;
    const value = Buffer.from(
      JSON.stringify({ generation, cursor, position, startsAfter, sinceMs, principal, owner, leaseMs }),
    );
    await this.#write([encodeDraft({ key: `${kind}/${id}`, value })], caller);
  }

  async delete(id: string, caller?: RequestCaller): Promise<void> {
    const value = new Uint8Array(0);
    await this.#write(
      KINDS.map((kind) => encodeDraft({ key: `${kind}/${id}`, tombstone: true, value })),
      caller,
    );
  }

  async #frames(
    keys: readonly string[],
    caller: RequestCaller | undefined,
  ): Promise<(Uint8Array | undefined)[]> {
    const queries = keys.map((key) => ({ partition: CONSUMERS_PARTITION, key: putKey(key) }));
    return (await this.#records.readKeys(queries, 'QUORUM', caller)).map((outcome) => {
      if (!outcome.ok) throw MendlogError.fromShape(outcome.error);
      return outcome.frame;
    });
  }

  async #write(drafts: readonly Uint8Array[], caller: RequestCaller | undefined): Promise<void> {
    const groups = [packItems(CONSUMERS_PARTITION, drafts)];
    const [outcome] = await this.#records.write(groups, { level: 'QUORUM' }, caller);
    if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  }
}

function parsed(frame: Uint8Array | undefined): StoredConsumer | undefined {
  if (frame === undefined || frameIsTombstone(frame)) return undefined;
  const { value, version } = readFrame(frame);
  return { ...JSON.parse(asBuffer(value).toString()), version: formatVersion(version) };
}
