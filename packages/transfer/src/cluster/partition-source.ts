/**
 * Reads a partition of a running cluster, with everything that was acknowledged before it began.
 *
 * Records are read by counter, up to the partition's head at the start. A key that is overwritten meanwhile may move
 * above that head before its old record is read, so the keys written since the start are read afterwards, by key.
 *
 * That could split the atomic writes of a serial partition. So there, the reader catches up with the log instead.
 */
import { SerialLog } from '@mendlog/client/internal';
import {
  cursorPages,
  decodeItems,
  formatVersion,
  frameIsEraser,
  type IndexRange,
  isSerialPartition,
  LIMITS,
  MendlogError,
  rangeOfCounters,
  toMendlogError,
  type Version,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import type { Described, NodeCalls, Segments } from '@mendlog/node';
import { unlessUnknownCall } from '@mendlog/transport/previous-release';
import type { ClusterCalls } from './cluster-calls.ts';

const NAMED_KEYS_MAX = 10;

type Level = 'ALL' | 'QUORUM';

interface KeyFilter {
  readonly prefix?: string;
  /** Only the keys that were written above this counter or after this time. */
  readonly since?: { readonly counter: number; readonly timeMs: number };
}

interface SourceOptions {
  /** Without it, a record with no intact copy ends the read with READ_TIMEOUT. */
  readonly skipsLost?: boolean;
  /** Called with each run of such records. */
  readonly onLost?: (run: {
    readonly versions: readonly Version[];
    readonly keys: readonly string[];
    readonly isCertain?: boolean | undefined;
  }) => void;
}

export class PartitionSource {
  readonly #calls: ClusterCalls;
  readonly #partition: string;
  /**
   * The consistency level for reads. A write at ONE may be on any replica, so all are read while they are available.
   */
  #level: Level = 'ALL';

  readonly #options: SourceOptions;
  readonly #lostKeys: Buffer[] = [];
  #lost = { records: 0, first: '' };
  /** Set for a serial partition. */
  readonly #log: SerialLog | undefined;

  constructor(calls: ClusterCalls, partition: string, options: SourceOptions = {}) {
    this.#options = options;
    this.#calls = calls;
    this.#partition = partition;
    if (isSerialPartition(partition))
      this.#log = new SerialLog({
        partition,
        lastRecords: (request) => calls.call(partition, (call) => call.transfer.lastRecords.query(request)),
        describe: () => this.describe(),
        pages: (counters) => this.pages(counters, { withErasers: true }),
      });
  }

  /** Whether some records were read from only a majority of the replicas. */
  get isDegraded(): boolean {
    return this.#level !== 'ALL';
  }

  /** The number of records skipped so far because no live replica has an intact copy. */
  get lostRecords(): number {
    return this.#lost.records;
  }

  /** A message that describes the skipped records. */
  get loss(): string {
    const { records, first } = this.#lost;
    const keys = this.#lostKeys
      .slice(0, NAMED_KEYS_MAX)
      .map((key) => JSON.stringify(String(key)))
      .join(', ');
    const which = records === 1 ? `record ${first}` : `${records} records, from ${first} on,`;
    return `no live replica has an intact copy of ${which} of ${this.#partition}${keys && ` (keys include ${keys})`}`;
  }

  /** A serial partition's head at `begin()`, and after `rewrittenKeys()` that at which its records are a snapshot. */
  get snapshotHead(): number | undefined {
    return this.#log?.head;
  }

  /** Describes the partition for a read of all its records. A quorum has those of a serial one up to its head. */
  async begin(): Promise<Described> {
    if (this.#log === undefined) return await this.describe();
    const head = await this.#log.readHead();
    return { ...(await this.describe()), head };
  }

  describe(): Promise<Described> {
    return this.#read((call, input) => call.transfer.describe.query(input));
  }

  /** Reads a small partition in one call. Resolves to undefined if it has to be read in pages. */
  async whole(): Promise<(Described & { readonly frames: readonly Uint8Array[] }) | undefined> {
    const found = await this.#read((call, input) =>
      call.transfer.whole.query(input).catch(unlessUnknownCall),
    );
    return found?.packed && { ...found, frames: decodeItems(found.packed) };
  }

  segments(from: number): Promise<Segments> {
    return this.#read((call, input) => call.transfer.segments.query({ ...input, from }));
  }

  /** The frame of each version, if there is one. */
  async frames(versions: readonly Version[]): Promise<(Uint8Array | undefined)[]> {
    if (versions.length === 0) return [];
    const ids = versions.map(formatVersion);
    const { records } = await this.#read((call, input) => call.batches.read.query({ ...input, ids }));
    return records.map(({ frames }) => frames[0]);
  }

  /** Pages of frames in version order, including tombstones. */
  async *pages(
    counters: IndexRange,
    { withErasers = false } = {},
  ): AsyncGenerator<Uint8Array[], void, undefined> {
    const all = rangeOfCounters(counters);
    let from: Version | undefined = counters.from <= counters.to ? all.from : undefined;
    while (from !== undefined) {
      const range = { ...all, from };
      // Always ask for erasers. A scan that skips them would fail at lost records after them, not at its start.
      const page = await this.#read((call, input) =>
        call.batches.scan
          .query({ ...input, range, withErasers: true })
          .catch((thrown: unknown) => this.#skipLost(call, range, thrown)),
      );
      if (this.lostRecords > 0 && this.#options.skipsLost !== true)
        throw new MendlogError(
          'READ_TIMEOUT',
          `${this.loss}: start any replica that is down, or save everything else with --allow-incomplete (allowIncomplete)`,
        );
      if ('packed' in page) {
        const frames = decodeItems(page.packed);
        yield withErasers ? frames : frames.filter((frame) => !frameIsEraser(frame));
      }
      from = page.next;
    }
  }

  /**
   * Scans these counters, or the whole partition, to find records without an intact copy. Call it before reading a
   * partition only by key.
   */
  async findLost(counters?: IndexRange): Promise<void> {
    const pages = this.pages(counters ?? { from: 1, to: (await this.describe()).head });
    while ((await pages.next()).done !== true);
  }

  /**
   * Handles a failed scan. If its range begins with lost records, counts them and returns the version at which to
   * continue. Otherwise rethrows the scan's error.
   */
  async #skipLost(
    call: NodeCalls,
    range: VersionRange,
    thrown: unknown,
  ): Promise<{ readonly next: Version | undefined }> {
    if (toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
    const found = await call.transfer.lost
      .query({ partition: this.#partition, range })
      .catch(() => undefined);
    const [first, last] = [found?.versions[0], found?.versions.at(-1)];
    if (found === undefined || first === undefined || last === undefined) throw thrown;
    this.#lost = {
      records: this.#lost.records + found.versions.length,
      first: this.#lost.first || formatVersion(first),
    };
    this.#lostKeys.push(...found.keys.map((key) => Buffer.from(key)));
    this.#options.onLost?.(found);
    return { next: versionAfter(last) };
  }

  /**
   * Yields the live keys that may have been overwritten since `start`. Call it after reading the pages; `end`, if
   * given, must also come from a describe() after that. In a serial partition, it yields the later records of all kinds.
   */
  async *rewrittenKeys(start: Described, end?: Described): AsyncGenerator<Uint8Array[], void, undefined> {
    if (this.#log !== undefined) return yield* this.#log.catchUp(start.head);
    if (start.digest !== undefined && start.digest === (end ?? (await this.describe())).digest) return;
    yield* this.keys({ since: { counter: start.head, timeMs: start.settledMs } });
  }

  /** Joins the parts of a serial partition's read, and throws CONFLICT if a trim leaves a hole. Returns others as they are. */
  withoutHoles(
    parts: AsyncIterable<Uint8Array[]>[],
    { trimmedTo }: Described,
  ): AsyncIterable<Uint8Array[]>[] {
    async function* joined() {
      for (const part of parts) yield* part;
    }
    return this.#log === undefined ? parts : [this.#log.withoutHoles(joined(), { first: trimmedTo + 1 })];
  }

  /**
   * Returns a CONFLICT error if a serial partition may have lost a delete above `counter` before `rewrittenKeys()` has
   * read it. `end` must come from a describe() after that.
   */
  purgeAfter(counter: number, end: Described): MendlogError | undefined {
    if (this.#log === undefined || Math.min(end.purgedTo, this.#log.head) <= counter) return undefined;
    return this.#log.conflict(
      'has had deletes purged that were written while it was read, so the copy could split a writeAll: try again, or raise tombstones.purgeIntervalMs above the time that the read takes',
    );
  }

  /** Pages of the live keys' frames, without the lost ones that `pages` has met. */
  async *keys({ prefix = '', since }: KeyFilter = {}): AsyncGenerator<Uint8Array[], void, undefined> {
    const lost = this.#lostKeys.sort(Buffer.compare);
    const pages = cursorPages((after) => {
      const start = Buffer.from(after ?? prefix);
      const except = lost
        .filter((key) => key.compare(start) > 0)
        .slice(0, LIMITS.rangesMax)
        .map(String);
      const range = { prefix, after, limit: LIMITS.rangesMax, since, except };
      return this.#read((call, input) => call.batches.entries.query({ ...input, range }));
    });
    for await (const { packed } of pages) yield decodeItems(packed);
  }

  #read<Result>(
    send: (call: NodeCalls, input: { partition: string; consistency: Level }) => Promise<Result>,
  ): Promise<Result> {
    const partition = this.#partition;
    const attempt = () =>
      this.#calls.once(partition, (call) => send(call, { partition, consistency: this.#level }));
    return this.#calls.retried(() =>
      attempt().catch((thrown: unknown) => {
        const { code } = toMendlogError(thrown);
        if (this.isDegraded || (code !== 'UNAVAILABLE' && code !== 'READ_TIMEOUT')) throw thrown;
        this.#level = 'QUORUM';
        return attempt();
      }),
    );
  }
}
