/** Reads and changes the retention rules in the catalog. */

import type { CatalogEntry } from '@mendlog/core/cluster';
import { changedRules, hasLimits, type RetentionRule, RULES_ENTRY, ruleFor } from '@mendlog/core/extensions';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import { LOCAL_CALLER, type RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';

type RuleRegistryOptions = Uses<'runtime' | 'catalog' | 'entries'>;

/** How long a change is retried at most, if its caller waits that long. */
const CHANGE_MS_MAX = 30_000;

export class RuleRegistry {
  readonly #options: RuleRegistryOptions;
  readonly #mutex = new KeyedMutex();

  constructor(options: RuleRegistryOptions) {
    this.#options = options;
  }

  /**
   * Fetches the current rules from a majority, along with the options of these partitions. Rejects with UNAVAILABLE.
   */
  async current(partitions: readonly string[] = []): Promise<readonly RetentionRule[]> {
    // @mutation stale-rule-applied
    await this.#options.entries.refresh([RULES_ENTRY, ...partitions]);
    return this.#options.catalog.rules;
  }

  /**
   * Returns the rule that applies to a partition, or undefined if none matches or the partition has its own retention.
   */
  ruleOf(rules: readonly RetentionRule[], partition: string): RetentionRule | undefined {
    return this.#options.catalog.optionsOf(partition).retention === undefined
      ? ruleFor(rules, partition)
      : undefined;
  }

  /**
   * Adds or replaces a rule, or removes it if `change` has no limits. Rejects like changedRules() and
   * CatalogProposer.change().
   */
  async change(change: RetentionRule, caller: RequestCaller = LOCAL_CALLER): Promise<void> {
    const untilMs = Math.min(caller.deadlineMs, this.#options.runtime.now() + CHANGE_MS_MAX);
    let isRetry = false;
    const decide = async (before: CatalogEntry | undefined) => {
      const current = before?.options.rules ?? [];
      // The earlier attempt may have removed the rule.
      const isRemoved =
        isRetry && !hasLimits(change) && !current.some(({ pattern }) => pattern === change.pattern);
      const rules = isRemoved ? current : changedRules(current, change);
      isRetry = true;
      return { exists: false, options: rules.length === 0 ? {} : { rules }, floor: 0 };
    };
    await this.#mutex.run(RULES_ENTRY, () =>
      this.#options.entries.change(RULES_ENTRY, decide, { untilMs, isRepeatable: true }),
    );
  }
}
