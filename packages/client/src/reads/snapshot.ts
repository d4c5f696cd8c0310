/**
 * Reads a serial partition as it is at one head. Replicas keep no old values, so a snapshot lists the keys into memory,
 * and applies the log that was written meanwhile. If they do not fit, or the head is given, it streams instead, and
 * throws CONFLICT before it would yield a page that a later write has changed.
 */
import {
  compareBytes,
  compareVersions,
  frameCounter,
  frameIsTombstone,
  framePutKey,
  frameVersion,
  HELD_KEYS_BYTES_MAX,
  heldBytesOf,
  ORIGIN_HIGHEST,
  putKey,
  type VersionRange,
} from '@mendlog/core';
import type { FramePages, KeyQuery, PartitionReads } from './partition-reads.ts';
import { SerialLog } from './serial-log.ts';

/** How often a snapshot starts, if trims or purges keep overtaking it. */
const ATTEMPTS_MAX = 5;

export class Snapshot {
  readonly #reads: PartitionReads;
  readonly #log: SerialLog;
  /** The trim watermark that was last read. */
  #trimmedTo = 0;

  constructor(reads: PartitionReads) {
    this.#reads = reads;
    this.#log = new SerialLog(reads);
  }

  async *entries(query: KeyQuery): FramePages {
    const held = await this.#hold(query);
    if (held !== undefined) {
      const keys = Array.from(held, ([key, frame]) => ({ key: putKey(key), frame }));
      keys.sort((a, b) => compareBytes(a.key, b.key));
      return yield keys.slice(0, query.limit).map(({ frame }) => frame);
    }
    const head = await this.#log.readHead();
    let lowest = Number.POSITIVE_INFINITY;
    for await (const frames of this.#reads.entries(query)) {
      await this.#expectUnchanged(head, query);
      lowest = Math.min(lowest, ...frames.map(frameCounter));
      if (lowest <= this.#trimmedTo) throw this.#log.conflict('has had listed keys trimmed: try again');
      yield frames;
    }
  }

  async *scan(range: VersionRange): FramePages {
    const held = await this.#hold({});
    if (held === undefined) return yield* this.scanTo(range);
    yield* this.#log.withoutHoles(this.#merged(range, held), { ...range, first: this.#trimmedTo + 1 });
  }

  /** Yields the appends from the log, merged with the keys from memory. */
  async *#merged(range: VersionRange, held: ReadonlyMap<string, Uint8Array>): FramePages {
    const sign = range.descending ? -1 : 1;
    const order = (a: Uint8Array, b: Uint8Array) =>
      sign * (frameCounter(a) - frameCounter(b) || compareVersions(frameVersion(a), frameVersion(b)));
    const keys = [...held.values()].sort((a, b) => order(b, a));
    for await (const frames of this.#reads.scan(upTo(this.#log.head, range))) {
      const page = frames.filter((frame) => framePutKey(frame) === undefined);
      const last = frames.at(-1);
      while (last !== undefined && keys.length > 0 && order(keys.at(-1) as Uint8Array, last) <= 0)
        page.push(keys.pop() as Uint8Array);
      yield held.size === 0 ? page : page.sort(order);
    }
    yield keys.reverse();
  }

  /** Yields the state at the end of a range. Only a gap in the counters can be a record that a later write removed. */
  async *scanTo(range: VersionRange): FramePages {
    const head = Math.min(range.to.counter, await this.#log.readHead());
    const { trimmedTo } = await this.#reads.describe();
    const [first, step] = range.descending ? [head, -1] : [trimmedTo + 1, 1];
    let [count, hasGap] = [0, false];
    this.#log.head = head;
    const pages = this.#reads.scan(upTo(head, range));
    for await (const frames of this.#log.withoutHoles(pages, { ...range, first: trimmedTo + 1 })) {
      hasGap ||= frames.some((frame) => frameCounter(frame) !== first + step * count++);
      if (hasGap) await this.#expectUnchanged(head, {});
      yield frames;
    }
    if (!hasGap && trimmedTo + count !== head) await this.#expectUnchanged(head, {});
  }

  /** Returns the live keys at the head that the log then has, or undefined if they do not fit in memory. */
  async #hold(query: KeyQuery): Promise<Map<string, Uint8Array> | undefined> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const start = await this.#log.readHead();
      const held = new Map<string, Uint8Array>();
      let bytes = 0;
      for await (const [key, frame] of this.#changes(query, held)) {
        const old = held.get(key);
        if (old !== undefined) bytes -= heldBytesOf(key) + old.length;
        if (frameIsTombstone(frame)) held.delete(key);
        else {
          // A view would keep a whole message in memory.
          held.set(key, Buffer.from(frame));
          bytes += heldBytesOf(key) + frame.length;
        }
        if (bytes > HELD_KEYS_BYTES_MAX) return undefined;
      }
      const { trimmedTo, purgedTo } = await this.#reads.describe();
      this.#trimmedTo = trimmedTo;
      const isTrimmed = [...held.values()].some((frame) => frameCounter(frame) <= trimmedTo);
      if (!isTrimmed && Math.max(trimmedTo, purgedTo) <= start) return held;
    }
    throw this.#log.conflict('was trimmed or purged during each attempt at a snapshot: try again');
  }

  /** Yields the listed keys, and then their later records. If deletes leave too few in `held`, it lists more. */
  async *#changes(query: KeyQuery, held: ReadonlyMap<string, unknown>): AsyncGenerator<[string, Uint8Array]> {
    const { limit: wanted = Number.POSITIVE_INFINITY } = query;
    for (let { after } = query, limit = wanted; held.size < wanted; limit *= 2) {
      let count = 0;
      for await (const frames of this.#reads.entries({ ...query, after, limit }))
        for (const frame of frames) {
          after = framePutKey(frame) as string;
          count++;
          yield [after, frame];
        }
      const isWanted = keyFilterOf(query, count < limit ? undefined : after);
      // @mutation snapshot-skips-log
      for await (const frames of this.#log.catchUp(this.#log.head))
        for (const frame of frames) {
          const key = framePutKey(frame);
          if (key !== undefined && isWanted(key)) yield [key, frame];
        }
      if (count < limit) return;
    }
  }

  /** Throws CONFLICT if the keys may have changed since `head`. It continues from where the log was last read. */
  async #expectUnchanged(head: number, query: KeyQuery): Promise<void> {
    const isWanted = keyFilterOf(query, undefined);
    const advice =
      'read it when it has no writes, list fewer keys with entries(), or scan the log with from: 1';
    // @mutation later-writes-overlooked
    for await (const frames of this.#log.catchUp(this.#log.head))
      if (frames.map(framePutKey).some((key) => key !== undefined && isWanted(key)))
        throw this.#log.conflict(
          `has had a put or delete since ${head}, so its state there is lost: ${advice}`,
        );
    const { trimmedTo, purgedTo } = await this.#reads.describe();
    this.#trimmedTo = trimmedTo;
    if (Math.max(trimmedTo, purgedTo) > head)
      throw this.#log.conflict(`is trimmed or purged beyond ${head}, so its state there is lost: ${advice}`);
  }
}

/** Returns whether a key belongs to the query, and is not beyond `last`. */
function keyFilterOf({ prefix = '', after }: KeyQuery, last: string | undefined): (key: string) => boolean {
  const isAfter = (key: string, other: string) => compareBytes(putKey(key), putKey(other)) > 0;
  return (key) =>
    key.startsWith(prefix) &&
    (after === undefined || isAfter(key, after)) &&
    (last === undefined || !isAfter(key, last));
}

function upTo(counter: number, range: VersionRange): VersionRange {
  return counter < range.to.counter ? { ...range, to: { counter, origin: ORIGIN_HIGHEST } } : range;
}
