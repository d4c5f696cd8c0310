/** Reads and changes the retention rules in the catalog. */
import { changedRules, type RetentionRule, RULES_ENTRY, ruleFor } from '@mendlog/core/extensions';
import { KeyedMutex } from '../../common/keyed-mutex.ts';
import type { Uses } from '../../replica/extension-host.ts';

type RuleRegistryOptions = Uses<'catalog' | 'entries'>;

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
  async change(change: RetentionRule): Promise<void> {
    await this.#mutex.run(RULES_ENTRY, () =>
      this.#options.entries.change(RULES_ENTRY, async (before) => {
        const rules = changedRules(before?.options.rules ?? [], change);
        return { exists: false, options: rules.length === 0 ? {} : { rules }, floor: 0 };
      }),
    );
  }
}
