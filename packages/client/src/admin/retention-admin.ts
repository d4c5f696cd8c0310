/** Lists, previews and changes retention rules through any node. */

import { checkNames, namesOf } from '@mendlog/core';
import type { RetentionRule, RuleLimits } from '@mendlog/core/extensions';
import type { RetentionPreview } from '@mendlog/node';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { readAny, requestAny } from './any-node.ts';
import { type ChangeOptions, signalOf } from './partition-options.ts';

/** The limits of a retention rule. */
export interface RuleOptions extends RuleLimits, ChangeOptions {}

const OPTION_NAMES = namesOf<RuleOptions>({ maxAgeMs: true, maxTotalBytes: true, signal: true });

/** Manages the rules that limit the age and size of partitions. Available as `client.retention`. */
export class RetentionAdmin {
  readonly #pool: NodePool;

  /** Not for direct use: get the instance from `client.retention`. */
  constructor(pool: NodePool) {
    this.#pool = pool;
  }

  /** Lists the rules that this client may see, ordered by pattern. */
  async list(options: ChangeOptions = {}): Promise<RetentionRule[]> {
    const signal = signalOf('retention.list', options);
    const { rules } = await readAny(this.#pool, signal, ({ retention }) =>
      retention.list.query(undefined, { signal }),
    );
    return rules;
  }

  /**
   * Reports what `set()` would delete now, and changes nothing. Without limits, it reports what would be
   * deleted after `remove()`, when a broader rule may take over.
   */
  async preview(pattern: string, options: RuleOptions = {}): Promise<RetentionPreview> {
    checkNames('retention.preview', options, OPTION_NAMES);
    const { signal, ...limits } = options;
    return await readAny(this.#pool, signal, ({ retention }) =>
      retention.preview.query({ pattern, ...limits }, { signal }),
    );
  }

  /**
   * Creates or replaces the retention rule for a partition name, or for a prefix such as `app*`. Within seconds, it
   * permanently deletes the records beyond its limits. Rejects with FORBIDDEN, UNAVAILABLE, or WRITE_TIMEOUT if the
   * outcome is unknown.
   *
   * A majority must confirm the rule, the time and the sizes before each trim, so a single node with a wrong clock or
   * an outdated rule cannot cause a deletion. A partition that was created by a write, and has no options, ceases to
   * exist once a rule has emptied it.
   */
  async set(pattern: string, options: RuleOptions): Promise<RetentionRule> {
    checkNames('retention.set', options, OPTION_NAMES);
    const { signal, ...limits } = options;
    return await requestAny(this.#pool, signal, ({ retention }) =>
      retention.set.mutate({ pattern, ...limits }, { signal }),
    );
  }

  /** Removes the rule with this pattern. Rejects like `set()`, or with NOT_FOUND. */
  async remove(pattern: string, options: ChangeOptions = {}): Promise<void> {
    const signal = signalOf('retention.remove', options);
    await requestAny(this.#pool, signal, ({ retention }) => retention.remove.mutate({ pattern }, { signal }));
  }
}
