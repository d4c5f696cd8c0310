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
import { warn } from '../terminal/standard-error.js';
import { Arrivals, type Heads, type Position } from './arrivals.js';
import type { ClusterCalls } from './cluster-calls.js';
import { FIRST_JUDGEMENT, type Judgement, judge } from './judge.js';
import { type Coverage, LateLines } from './late-lines.js';
import { missedReadings } from './missed-checks.js';
import { AlertQueries } from './queries.js';
import { type AlertRule, type Finding, type LateNotice, periodOf, type Reading } from './rule.js';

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
  readonly samples: readonly string[];
}

interface CheckerOptions {
  readonly calls: ClusterCalls;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly findsLateLines: boolean;
  readonly signal: AbortSignal;
}

export const NO_PROGRESS: Progress = { judgement: FIRST_JUDGEMENT, positions: [] };

/**
 * The maximum number of findings per check that get sample lines. Each needs a query, and missed checks can add many
 * findings.
 */
const SAMPLED_FINDINGS_MAX = 10;
/**
 * The time limit for fetching the partitions' highest counters, and separately for reading new records. Each of these
 * steps may delay a notification by this long.
 */
const ARRIVALS_MS_MAX = 10_000;
/** The number of consecutive checks that fail to read new records, after which the failure is announced. */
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
    const { finding, news } = await this.#judge(missed, {
      timeMs,
      count: counted.count,
      doubt: counted.doubt,
    });
    const countedFromMs = (missed[0]?.timeMs ?? timeMs) - overMs;
    const coverage = { overMs, intervalMs, timeMs, previousMs, countedFromMs };
    const late = heads === undefined ? [] : await this.#lateNews(heads, counted.partitions, coverage);
    signal.throwIfAborted();
    return { finding, news: [...news, ...late] };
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
   * Reads newly arrived records, and returns notifications about late matches. A failure does not change whether the
   * alert is firing, and a later check resumes from the positions reached.
   */
  async #lateNews(
    heads: Heads | MendlogError,
    partitions: readonly string[],
    coverage: Coverage,
  ): Promise<News[]> {
    const { timeMs, previousMs } = coverage;
    const { timeoutMs, signal } = this.#options;
    const late = new LateLines(coverage);
    const news: News[] = [];
    this.#listedMs ??= previousMs;
    try {
      if (heads instanceof MendlogError) throw heads;
      const sinceMs = periodOf(this.#rule, this.#listedMs).fromMs;
      const untilMs = performance.now() + Math.min(timeoutMs / 2, ARRIVALS_MS_MAX);
      this.#listedMs = timeMs;
      const own = new Map(partitions.map((name) => [name, heads.get(name) ?? { head: 0, bytes: 0 }]));
      if (!(await this.#arrivals?.read(own, { late, sinceMs, untilMs })))
        warn(
          'more records have arrived than one check can read, so late lines among them are not reported yet',
        );
      this.#arrivalFailures = 0;
    } catch (thrown) {
      signal.throwIfAborted();
      const error = toMendlogError(thrown);
      if (++this.#arrivalFailures === 1) warn(`cannot look for late lines: ${error.message}`);
      if (this.#arrivalFailures === ARRIVAL_FAILURES_MAX)
        news.push({ subject: { timeMs, error }, samples: [] });
    }
    const { notice, samples, continued } = late;
    if (continued > 0) warn(`late matches are still arriving: ${continued} more`);
    return notice === undefined ? news : [{ subject: notice, samples }, ...news];
  }
}
