/** Reads a cluster's retention rules, and restores those of a backup. */
import { MendlogError } from '@mendlog/core';
import { type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import type { Manifest } from './manifest.ts';
import type { RestoreParts } from './partition-loader.ts';

export async function rulesOf(calls: ClusterCalls): Promise<readonly RetentionRule[]> {
  return (await calls.call('', (call) => call.retention.list.query(undefined))).rules;
}

export class RestoredRules {
  readonly #manifest: Manifest;
  readonly #parts: RestoreParts;
  readonly #hasRetention: boolean;
  /**
   * The rules to restore. The most specific come first, so that a broad rule never covers the partitions of one that is
   * yet to be set.
   */
  readonly #rules: readonly RetentionRule[];

  constructor(
    manifest: Manifest,
    parts: RestoreParts,
    { retention = true }: { readonly retention?: boolean | undefined },
  ) {
    this.#manifest = manifest;
    this.#parts = parts;
    this.#hasRetention = retention;
    const isPrefix = ({ pattern }: RetentionRule): number => Number(pattern.endsWith('*'));
    this.#rules = (retention ? (manifest.rules ?? []) : []).toSorted(
      (a, b) => isPrefix(a) - isPrefix(b) || b.pattern.length - a.pattern.length,
    );
  }

  /** Rejects with BAD_CONFIG if the cluster has a rule that would trim records as they arrive. */
  async expectTarget({ mayBeSet }: { readonly mayBeSet: boolean }): Promise<void> {
    const existing = await rulesOf(this.#parts.calls);
    if (mayBeSet && this.#hasRetention) return;
    for (const { name } of this.#manifest.partitions) {
      const rule = ruleFor(existing, name);
      if (rule !== undefined)
        throw new MendlogError(
          'BAD_CONFIG',
          `a retention rule of this cluster would trim ${name} during the restore: remove it first, with mendlog retention remove '${rule.pattern}'`,
        );
    }
  }

  /** Sets the backup's rules in the cluster, unless retention is turned off for the restore. Resolves to warnings. */
  async set(): Promise<string[]> {
    const { client, calls } = this.#parts;
    if (!this.#hasRetention)
      return (this.#manifest.rules ?? []).map(
        (rule) => `the retention rule ${JSON.stringify(rule)} was not restored`,
      );
    for (const { pattern, ...limits } of this.#rules)
      await calls.retried(() => client.retention.set(pattern, limits));
    return [];
  }
}
