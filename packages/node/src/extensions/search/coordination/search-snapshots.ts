/**
 * The snapshots at which a search reads its serial partitions. The first page begins them, and its cursor carries them:
 *
 *   POSITION!NAME.HEAD.FLOOR,NAME.HEAD.FLOOR   where a name is hashed
 *   POSITION!CHECKSUM                          for more partitions than fit, which must then stay unchanged
 */

import { hash } from 'node:crypto';
import { forEachConcurrently, MendlogError } from '@mendlog/core';
import type { Hit } from '@mendlog/query';
import type { RecordService } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import type { Snapshot, SnapshotPage, SnapshotRequest } from '../../../protocol/snapshot-pages.ts';

/** A partition's published head and its trim watermark, by its name. */
export type Ends = ReadonlyMap<string, { readonly head: number; readonly trimmedTo: number }>;

const LISTED_MAX = 256;
/** The most characters of a cursor. With all else in a URL, it stays below Node.js's limit for headers. */
export const SEARCH_CURSOR_MAX = 500 + 32 * LISTED_MAX;
const PARALLEL_PARTITIONS = 64;
const CARRIED = /^[\w-]{8}(?:\.[0-9a-z]{1,11}\.[0-9a-z]{1,11})?$/;

export class SearchSnapshots {
  readonly level: SnapshotRequest['level'];
  readonly #records: Pick<RecordService, 'snapshotPage'>;
  readonly #caller: RequestCaller;
  /** What the cursor has carried, if anything. */
  readonly #carried: string[][] | undefined;
  #snapshots = new Map<string, Snapshot>();
  #checksum = '';
  /** The ends at which an earlier search of this call, which is a subquery, has read the snapshots. */
  #readAt: Ends | undefined;

  /** Throws BAD_REQUEST for an invalid cursor. */
  constructor(
    records: Pick<RecordService, 'snapshotPage'>,
    { cursor, level }: { readonly cursor: string | undefined; readonly level: SnapshotRequest['level'] },
    caller: RequestCaller,
  ) {
    this.level = level;
    this.#records = records;
    this.#caller = caller;
    const carried = cursor?.split('!')[1]?.split(',');
    if (carried?.some((text) => !CARRIED.test(text)))
      throw new MendlogError('BAD_REQUEST', 'invalid search cursor: pass the one that a search returned');
    this.#carried = carried?.map((text) => text.split('.'));
  }

  /** Asks the owners where the partitions end now. They pin those heads. */
  async ends(partitions: readonly string[]): Promise<Ends> {
    const ends = new Map(partitions.map((partition) => [partition, { head: 0, trimmedTo: 0 }]));
    await forEachConcurrently(partitions, PARALLEL_PARTITIONS, async (partition) => {
      const { snapshot, trimmedTo } = await this.#page({ partition });
      ends.set(partition, { head: snapshot.head, trimmedTo });
    });
    return ends;
  }

  /** Begins snapshots at these ends, or resumes those of a subquery or the cursor. Throws CONFLICT if one is lost. */
  begin(ends: Ends): void {
    if (this.#readAt !== undefined) {
      const trimmed = trimmedBetween(this.#readAt, ends);
      if (trimmed === undefined) return;
      throw changedMeanwhile(`${trimmed} was trimmed or dropped`);
    }
    this.#checksum = shortHashOf(JSON.stringify([...ends]));
    const [checksum, isListed] = this.#carried?.[0] ?? [];
    if (checksum !== undefined && !isListed && checksum !== this.#checksum)
      throw changedMeanwhile(`one of over ${LISTED_MAX} serial partitions was written`);
    const listed = isListed && new Map(this.#carried?.map(([name, ...numbers]) => [name, numbers]));
    this.#snapshots = new Map();
    for (const [partition, { head: current, trimmedTo }] of ends) {
      // A partition that the cursor lacks did not exist.
      const numbers =
        listed && (listed.get(shortHashOf(partition)) ?? []).map((text) => Number.parseInt(text, 36));
      const [head = 0, floor = head + 1] = numbers || [current];
      if (listed && head > 0 && trimmedTo >= floor)
        throw changedMeanwhile(`${partition} was trimmed or dropped`);
      this.#snapshots.set(partition, { head, floor });
    }
  }

  headOf(partition: string): number {
    return this.#snapshots.get(partition)?.head ?? 0;
  }

  /** Reads a page of the keys that a partition has at its head. */
  keys(partition: string, keys: SnapshotRequest['keys']): Promise<SnapshotPage> {
    return this.#page({ partition, keys, snapshot: this.#snapshots.get(partition) });
  }

  /**
   * Notes that a search has read the snapshots, and the hits that it returns: a trim of those records would split the
   * writes that the next page completes.
   */
  read(ends: Ends, hits: readonly Hit[]): void {
    this.#readAt = ends;
    for (const { partition, version } of hits) {
      const snapshot = this.#snapshots.get(partition);
      if (snapshot !== undefined) snapshot.floor = Math.min(snapshot.floor, version.counter);
    }
  }

  /** The cursor for a position. */
  cursorAt(position: string): string {
    if (this.#snapshots.size === 0) return position;
    if (this.#snapshots.size > LISTED_MAX) return `${position}!${this.#checksum}`;
    const listed = Array.from(this.#snapshots, ([partition, { head, floor }]) =>
      [shortHashOf(partition), head.toString(36), floor.toString(36)].join('.'),
    );
    return `${position}!${listed.join()}`;
  }

  async #page(request: Omit<SnapshotRequest, 'level'>): Promise<SnapshotPage> {
    // Only a gateway can get no page.
    return (await this.#records.snapshotPage(
      { ...request, level: this.level },
      this.#caller,
    )) as SnapshotPage;
  }
}

/** The first partition whose trim watermark has moved. */
export function trimmedBetween(before: Ends, after: Ends): string | undefined {
  return after.entries().find(([name, { trimmedTo }]) => trimmedTo !== before.get(name)?.trimmedTo)?.[0];
}

/** The cursor without its snapshots. */
export function positionOf(cursor: string | undefined): string | undefined {
  return cursor?.replace(/!.*/s, '');
}

export function changedMeanwhile(what: string): MendlogError {
  return new MendlogError(
    'CONFLICT',
    `${what} during the search, which is then no snapshot: run it again from the first page`,
  );
}

function shortHashOf(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, 8);
}
