/**
 * Runs the checks of an alert rule. Each check has three steps:
 *
 *   1. Fetch each partition's highest counter.
 *   2. Count the matches in the rule's time window, and in the windows of any missed checks.
 *   3. Read the newly arrived records up to those counters, to find matches dated outside the counted windows.
 *
 * In this order, every record read in step 3 was stored before step 2. So a match is either counted or found to be
 * late.
 */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { QueryRow } from '@mendlog/query';
import { warn } from '../terminal/standard-error.ts';
import { Arrivals, type Heads, type Position } from './arrivals.ts';
import type { ClusterCalls } from './cluster-calls.ts';
import { FIRST_JUDGEMENT, type Judgement, judge } from './judge.ts';
import { LateLines } from './late-lines.ts';
import { missedReadings } from './missed-checks.ts';
import { AlertQueries } from './queries.ts';
import { type AlertRule, type Finding, type LateNotice, periodOf, type Reading } from './rule.ts';

/** The state that each check of an alert passes on to the next. */
export interface Progress {
  readonly judgement: Judgement;
  /** When the matches were last counted or, if no count has succeeded yet, when the first was attempted. */
  readonly checkedMs?: number | undefined;
  /**
   * When the partitions were last listed to look for late lines. Each partition that existed then has an entry in
   * `positions`.
   */
  readonly listedMs?: number | undefined;
  readonly positions: readonly [partition: string, Position][];
}

export interface News {
  readonly subject: Finding | LateNotice;
  readonly samples: readonly QueryRow[];
}

interface CheckerOptions {
  readonly calls: ClusterCalls;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly findsLateLines: boolean;
  /** No later check follows that could make up for this one. */
  readonly isOnlyCheck: boolean;
  readonly signal: AbortSignal;
}

export const NO_PROGRESS: Progress = { judgement: FIRST_JUDGEMENT, positions: [] };

/**
 * The maximum number of findings per check that get sample lines. Each needs a query, and missed checks can add many
 * findings.
 */
const SAMPLED_FINDINGS_MAX = 10;
/**
 * The time limit for fetching the partitions' highest counters, and separately for reading new records if a later check
 * can continue. Each of these steps may delay a notification by this long.
 */
const ARRIVALS_MS_MAX = 10_000;
/** The number of consecutive checks that fail to read all new records, after which the alert cannot be `ok`. */
const ARRIVAL_FAILURES_MAX = 3;

export class Checker {
  readonly #rule: AlertRule;
  readonly #options: CheckerOptions;
  readonly #queries: AlertQueries;
  readonly #arrivals: Arrivals | undefined;
  #judgement: Judgement;
  #checkedMs: number | undefined;
  #listedMs: number | undefined;
  #arrivalFailures = 0;

  constructor(rule: AlertRule, progress: Progress, options: CheckerOptions) {
    const { calls, findsLateLines } = options;
    this.#rule = rule;
    this.#options = options;
    this.#queries = new AlertQueries(rule, calls);
    this.#arrivals = findsLateLines ? new Arrivals(rule, calls, progress.positions) : undefined;
    this.#judgement = progress.judgement;
    this.#checkedMs = progress.checkedMs;
    this.#listedMs = findsLateLines ? progress.listedMs : undefined;
  }

  /**
   * A copy of the state that the next check needs. It must be saved together with the notifications produced so far.
   */
  get progress(): Progress {
    const positions = structuredClone([...(this.#arrivals?.positions ?? [])]);
    return { judgement: this.#judgement, checkedMs: this.#checkedMs, listedMs: this.#listedMs, positions };
  }

  /**
   * Runs one check, and returns the alert's current state (`finding`) and the notifications to send (`news`). Rejects
   * only if the command is interrupted.
   */
  async check(): Promise<{ readonly finding: Finding; readonly news: readonly News[] }> {
    const { intervalMs, timeoutMs, signal } = this.#options;
    const { overMs } = this.#rule;
    const heads = await this.#arrivals?.heads(Math.min(timeoutMs, ARRIVALS_MS_MAX)).catch(toMendlogError);
    const timeMs = Date.now();
    const previousMs = this.#checkedMs ?? timeMs;
    const counted = await this.#queries.count(timeMs).catch(toMendlogError);
    signal.throwIfAborted();
    this.#checkedMs = counted instanceof MendlogError ? previousMs : timeMs;
    if (counted instanceof MendlogError) return await this.#judge([], { timeMs, error: counted });

    const gap = { fromMs: previousMs, toMs: timeMs, overMs, intervalMs };
    const missed = await missedReadings(gap, (window, widthMs) =>
      this.#queries.countBuckets(window, widthMs),
    );
    const countedFromMs = (missed[0]?.timeMs ?? timeMs) - overMs;
    const coverage = { overMs, intervalMs, timeMs, previousMs, countedFromMs };
    const late = new LateLines(coverage);
    const unread = heads && (await this.#findLate(late, heads, counted.partitions));
    const doubt = counted.doubt ?? unread;
    const { finding, news } = await this.#judge(missed, { timeMs, count: counted.count, doubt });
    signal.throwIfAborted();
    const { notice, samples, continued } = late;
    if (continued > 0) warn(`late matches are still arriving: ${continued} more`);
    return { finding, news: notice === undefined ? news : [...news, { subject: notice, samples }] };
  }

  async #judge(missed: readonly Reading[], current: Reading): Promise<{ finding: Finding; news: News[] }> {
    const changes: Finding[] = [];
    const apply = (reading: Reading): Finding => {
      const { after, finding, isNews } = judge(this.#rule, this.#judgement, reading);
      this.#judgement = after;
      if (isNews) changes.push(finding);
      return finding;
    };
    missed.forEach(apply);
    const finding = apply(current);
    const news = changes.map(async (subject, index) => {
      const hasSamples =
        'count' in subject && subject.count > 0 && changes.length - index <= SAMPLED_FINDINGS_MAX;
      // An alert without samples is better than none.
      return {
        subject,
        samples: hasSamples ? await this.#queries.samples(subject.timeMs).catch(() => []) : [],
      };
    });
    return { finding, news: await Promise.all(news) };
  }

  /**
   * Reads newly arrived records, and passes their matches to `late`. Returns an error if some remain unread, unless the
   * next checks may still read them in time. Those resume from the positions reached.
   */
  async #findLate(
    late: LateLines,
    heads: Heads | MendlogError,
    partitions: readonly string[],
  ): Promise<MendlogError | undefined> {
    const { timeMs, previousMs } = late.coverage;
    const { timeoutMs, isOnlyCheck, signal } = this.#options;
    this.#listedMs ??= previousMs;
    try {
      if (heads instanceof MendlogError) throw heads;
      const sinceMs = periodOf(this.#rule, this.#listedMs).fromMs;
      const untilMs = performance.now() + Math.min(timeoutMs / 2, isOnlyCheck ? Infinity : ARRIVALS_MS_MAX);
      this.#listedMs = timeMs;
      const own = new Map(partitions.map((name) => [name, heads.get(name) ?? { head: 0, bytes: 0 }]));
      if (!(await this.#arrivals?.read(own, { late, sinceMs, untilMs })))
        throw new MendlogError(
          'READ_TIMEOUT',
          `more records have arrived than one check can read; use ${isOnlyCheck ? 'a longer --timeout' : 'a shorter --every'}, or --no-late`,
        );
      this.#arrivalFailures = 0;
      return undefined;
    } catch (thrown) {
      signal.throwIfAborted();
      const { code, message } = toMendlogError(thrown);
      const error = new MendlogError(code, `cannot look for late lines: ${message}`, { cause: thrown });
      if (++this.#arrivalFailures === 1) warn(error.message);
      return isOnlyCheck || this.#arrivalFailures >= ARRIVAL_FAILURES_MAX ? error : undefined;
    }
  }
}
