/** Reads and changes the retention rules in the catalog. */
import { changedRules, type RetentionRule, RULES_ENTRY, ruleFor } from '@mendlog/core/logs';
import type { Catalog } from '../../cluster/catalog/catalog.js';
import type { CatalogProposer } from '../../cluster/catalog/catalog-proposer.js';
import { KeyedMutex } from '../../common/keyed-mutex.js';
import type { PeerFeatures } from '../../peers/peer-features.js';

interface RuleRegistryOptions {
  readonly catalog: Catalog;
  readonly entries: CatalogProposer;
  readonly features: PeerFeatures;
}

export class RuleRegistry {
  readonly #options: RuleRegistryOptions;
  readonly #mutex = new KeyedMutex();

  constructor(options: RuleRegistryOptions) {
    this.#options = options;
  }

  /** Learns the rules from a majority, and the options of these partitions with them. Rejects with UNAVAILABLE. */
  async current(partitions: readonly string[] = []): Promise<readonly RetentionRule[]> {
    // @mutation stale-rule-applied
    await this.#options.entries.refresh([RULES_ENTRY, ...partitions]);
    return this.#options.catalog.rules;
  }

  /** Undefined if no rule matches, or if the partition has retention of its own. */
  ruleOf(rules: readonly RetentionRule[], partition: string): RetentionRule | undefined {
    return this.#options.catalog.optionsOf(partition).retention === undefined
      ? ruleFor(rules, partition)
      : undefined;
  }

  /** Throws UNAVAILABLE. An existing rule vouches for nodes that are down: they cannot be downgraded with it. */
  expectSupport(): void {
    const { catalog, features } = this.#options;
    if (catalog.rules.length === 0 || features.isLacking('hasRules'))
      features.expect('hasRules', 'a retention rule');
  }

  /** See changedRules() and CatalogProposer.change(). */
  async change(change: RetentionRule): Promise<void> {
    this.expectSupport();
    await this.#mutex.run(RULES_ENTRY, () =>
      this.#options.entries.change(RULES_ENTRY, async (before) => {
        const rules = changedRules(before?.options.rules ?? [], change);
        // Without rules, earlier releases take the entry for that of a dropped partition.
        return { exists: false, options: rules.length === 0 ? {} : { rules }, floor: 0 };
      }),
    );
  }
}
