/** The queries of an alert, which select records by event time. */
import { MendlogError, type TimeWindow } from '@mendlog/core';
import type { QueryRow } from '@mendlog/query';
import { kindOf } from '../search/query-warnings.ts';
import { warn } from '../terminal/standard-error.ts';
import type { ClusterCalls } from './cluster-calls.ts';
import { type AlertRule, periodOf, SAMPLES_MAX } from './rule.ts';

interface Counted {
  readonly count: number;
  readonly partitions: readonly string[];
  readonly doubt: MendlogError | undefined;
}

export class AlertQueries {
  readonly #rule: AlertRule;
  readonly #calls: ClusterCalls;
  #warnings: readonly string[] = [];

  constructor(rule: AlertRule, calls: ClusterCalls) {
    this.#rule = rule;
    this.#calls = calls;
  }

  count(timeMs: number): Promise<Counted> {
    const { patterns, query } = this.#rule;
    const range = rangeOf(periodOf(this.#rule, timeMs));
    return this.#calls.sendWithRetry(async (client, how) => {
      const result = await client.query(patterns, `${query} | stats count() as matches`, {
        ...range,
        ...how,
      });
      const { rows, partitions, warnings = [], mistakes } = result;
      if (partitions.length === 0)
        throw new MendlogError(
          'NOT_FOUND',
          `there is no partition ${patterns.join(' or ')}: correct the name, or run mendlog partitions create NAME if nothing has been logged yet`,
        );
      for (const warning of warnings) if (!this.#warnings.includes(kindOf(warning))) warn(warning);
      this.#warnings = warnings.map(kindOf);
      const doubt =
        mistakes && new MendlogError('BAD_REQUEST', mistakes.join('; '), { details: { mistakes } });
      return { count: Number(rows[0]?.matches ?? 0), partitions, doubt };
    });
  }

  async countBuckets(window: TimeWindow, widthMs: number): Promise<Map<number, number>> {
    const { patterns, query } = this.#rule;
    const text = `${query} | stats by (_time:${widthMs}ms) count() as matches`;
    const { rows } = await this.#calls.sendWithRetry((client, how) =>
      client.query(patterns, text, { ...rangeOf(window), ...how }),
    );
    return new Map(rows.map(({ _time, matches }) => [Date.parse(String(_time)), Number(matches)]));
  }

  async samples(timeMs: number): Promise<readonly QueryRow[]> {
    const { patterns, query } = this.#rule;
    const range = rangeOf(periodOf(this.#rule, timeMs));
    const { rows } = await this.#calls.send((client, how) =>
      client.query(patterns, query, { ...range, ...how, limit: SAMPLES_MAX }),
    );
    return rows;
  }
}

function rangeOf({ fromMs, toMs }: TimeWindow) {
  return { fromTimeMs: fromMs, toTimeMs: toMs };
}
