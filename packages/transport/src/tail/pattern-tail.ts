/**
 * Follows all partitions that match some patterns. The nodes report which have changed, and each of those is read until
 * it has caught up. The partitions' cursors are only in memory, so another process resumes by time.
 */
import { lruCache, MendlogError } from '@mendlog/core';
import { AT_END, atTime, type Cursor } from './cursor.ts';
import { DeliveredRuns } from './delivered-runs.ts';
import { Funnel } from './funnel.ts';
import { Outage } from './outage.ts';
import { type TailedFrame, type TailSettings, tailPages } from './tail.ts';
import { type Change, mergeChanges, type TailSource } from './tail-messages.ts';

/** `from` must be a time, at which each partition begins. */
export type PatternTailSettings = Omit<TailSettings, 'isWanted' | 'delivered'>;

export interface PatternPage {
  /** Undefined for the empty page that shows the beginning. */
  readonly partition: string | undefined;
  readonly records: TailedFrame[];
  /** Resumes after this page, and repeats the records of some seconds. */
  readonly cursor: Cursor;
}

/** A partition that has changed, with the time from which it may have undelivered records. */
interface Due extends Change {
  sinceMs: number;
}

const CONCURRENCY = 16;
const FIRST_DUE_MAX = 1024;
/** If more partitions are read, the one that has been idle longest loses its cursor, and a change repeats its records. */
const CURSORS_MAX = 200_000;
/** In how many partitions the repeats after a failover are hidden. Only those written just before it have any. */
const REMEMBERED_MAX = 1024;
/** How much older than its report a record may be: a write's timeout, and the time to notice a dead node. */
const SLACK_MS = 10_000;

/** Yields pages until the signal aborts, and then throws its reason. */
export async function* patternPages(
  source: TailSource,
  patterns: readonly string[],
  settings: PatternTailSettings,
): AsyncGenerator<PatternPage, never, undefined> {
  using funnel = new Funnel<PatternPage>(settings.signal);
  new PatternTail(source, { ...settings, signal: funnel.signal }, funnel).follow(patterns).catch(funnel.fail);
  return yield* funnel.items();
}

/** Returns the name that the cursors of a tail over these patterns are checked against. */
export function nameOfPatterns(patterns: readonly string[]): string {
  return `[${patterns.toSorted().join()}]`;
}

class PatternTail {
  readonly #source: TailSource;
  readonly #settings: PatternTailSettings;
  readonly #funnel: Funnel<PatternPage>;
  readonly #read = lruCache<string, { readonly cursor: Cursor; readonly state: string | undefined }>(
    CURSORS_MAX,
  );
  readonly #delivered = lruCache<string, DeliveredRuns>(REMEMBERED_MAX);
  /** The partitions that wait to be read, oldest first. */
  readonly #due = new Map<string, Due>();
  /** The first of those. After many deletions, it takes a Map long to find its first key. */
  #firstDue: string[] = [];
  readonly #reading = new Map<string, Due>();
  /** The counters up to which records since the tail's start were trimmed before it began. */
  readonly #trimmed = new Map<string, number>();
  #hasBegun = false;
  #startMs = 0;
  /** The records before this time are delivered, or in a partition that is due or being read. */
  #knownMs = 0;

  constructor(source: TailSource, settings: PatternTailSettings, funnel: Funnel<PatternPage>) {
    this.#source = source;
    this.#settings = settings;
    this.#funnel = funnel;
  }

  async follow(patterns: readonly string[]): Promise<never> {
    const { signal } = this.#funnel;
    const outage = new Outage(this.#source, patterns.join(), this.#settings);
    let { from } = this.#settings;
    for (;;) {
      try {
        if (typeof from === 'function') from = await from();
        if (from.timeMs === undefined || from.counter !== AT_END.counter)
          throw new MendlogError('BAD_REQUEST', 'a tail of patterns cannot start at a version');
        this.#startMs = from.timeMs;
        const request = { patterns, sinceMs: Math.max(1, from.timeMs) };
        for await (const { changes, completeMs } of this.#source.changes(request, signal)) {
          this.#note(changes, completeMs);
          if (completeMs === undefined) continue;
          outage.end();
          if (!this.#hasBegun) this.#begin().catch(this.#funnel.fail);
        }
        signal.throwIfAborted();
      } catch (thrown) {
        await outage.wait(thrown);
      }
    }
  }

  async #begin(): Promise<void> {
    const { sinceMs = 0, onBegin, onGap } = this.#settings;
    this.#hasBegun = true;
    onBegin?.();
    // For a tail from the start or from a date, what was removed before it began is no gap.
    if (this.#startMs > sinceMs)
      for (const [partition, to] of this.#trimmed) onGap({ partition, cause: 'trim', from: 1, to }, 0);
    this.#trimmed.clear();
    const offered = this.#funnel.offer({ partition: undefined, records: [], cursor: this.#cursor() });
    this.#startReads();
    await offered;
  }

  #note(changes: readonly Change[], completeMs: number | undefined): void {
    for (const change of changes) {
      const before = this.#due.get(change.partition);
      if (change.hasTrimmedSince && !this.#hasBegun) this.#trimmed.set(change.partition, change.trimmedTo);
      if (this.#read.get(change.partition)?.state !== change.state)
        this.#due.set(change.partition, {
          ...mergeChanges(before, change),
          sinceMs: before?.sinceMs ?? this.#knownMs,
        });
    }
    if (completeMs !== undefined) this.#knownMs = Math.max(this.#knownMs, completeMs - SLACK_MS);
    if (this.#hasBegun) this.#startReads();
  }

  #startReads(): void {
    while (this.#reading.size < CONCURRENCY) {
      const at = this.#oldestDue().findIndex((partition) => !this.#reading.has(partition));
      if (at < 0) return;
      const [partition = ''] = this.#firstDue.splice(at, 1);
      const due = this.#due.get(partition) as Due;
      this.#due.delete(partition);
      if (this.#read.get(partition)?.state === due.state) continue;
      this.#reading.set(partition, due);
      this.#catchUp(due).catch(this.#funnel.fail);
    }
  }

  #oldestDue(): readonly string[] {
    if (this.#firstDue.length <= CONCURRENCY) this.#firstDue = [...this.#due.keys().take(FIRST_DUE_MAX)];
    return this.#firstDue;
  }

  async #catchUp(due: Due): Promise<void> {
    const { partition, trimmedTo } = due;
    const from = this.#read.get(partition)?.cursor ?? { ...atTime(this.#startMs), trimmedTo };
    const delivered = this.#delivered.get(partition) ?? new DeliveredRuns();
    this.#delivered.set(partition, delivered);
    const settings = { ...this.#settings, from, delivered, onBegin: undefined };
    for await (const { records, cursor, isCaughtUp, state } of tailPages(this.#source, partition, settings)) {
      const before = this.#cursor();
      // Pages are delivered in the order of their offers, so the later ones need not cover this partition.
      if (isCaughtUp) due.sinceMs = Number.POSITIVE_INFINITY;
      const after = this.#cursor();
      const timed = records.map(({ frame }, i) => ({
        frame,
        cursor: i + 1 < records.length ? before : after,
      }));
      await this.#funnel.offer({ partition, records: timed, cursor: after });
      if (!isCaughtUp) continue;
      this.#read.set(partition, { cursor, state });
      break;
    }
    this.#reading.delete(partition);
    this.#startReads();
  }

  #cursor(): Cursor {
    const oldest = this.#due.get(this.#oldestDue()[0] ?? '');
    const pending = [...this.#reading.values(), ...(oldest ? [oldest] : [])].map(({ sinceMs }) => sinceMs);
    // @mutation pattern-cursor-passes-unread
    return atTime(Math.floor(Math.max(this.#startMs, Math.min(this.#knownMs, ...pending))));
  }
}
