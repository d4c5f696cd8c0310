/** Reads a cluster's retention rules, and restores those of a backup. */
import { MendlogError } from '@mendlog/core';
import { type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.js';
import { ExpiredRecords } from './expired-records.js';
import { type BackedUpPartition, chunksOf, type Manifest } from './manifest.js';
import type { RestoreParts } from './partition-loader.js';

export async function rulesOf(calls: ClusterCalls): Promise<readonly RetentionRule[]> {
  return (await calls.call('', (call) => call.retention.list.query(undefined))).rules;
}

const REMEDY = 'to keep them, restore into another empty cluster with --no-retention (retention: false)';

export class RestoredRules {
  readonly #manifest: Manifest;
  readonly #parts: RestoreParts;
  readonly #hasRetention: boolean;
  /**
   * The rules to restore. The most specific come first, so that a broad rule never covers the partitions of one that is
   * yet to be set.
   */
  readonly #rules: readonly RetentionRule[];
  readonly #expired: ReadonlyMap<RetentionRule | undefined, ExpiredRecords>;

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
    this.#expired = new Map(
      this.#rules.map((rule) => [rule, new ExpiredRecords({ maxAgeMs: rule.maxAgeMs }, Date.now())]),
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

  /** Counts the restored records that are too old for their rule. */
  count(partition: BackedUpPartition, frames: readonly Uint8Array[]): void {
    this.#expired.get(this.#ruleOf(partition))?.add(frames);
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
    return this.#warnings();
  }

  #warnings(): string[] {
    const sizes = new Map<RetentionRule | undefined, number>();
    for (const partition of this.#manifest.partitions) {
      const rule = this.#ruleOf(partition);
      sizes.set(
        rule,
        chunksOf(partition).reduce((sum, { bytes }) => sum + bytes, sizes.get(rule) ?? 0),
      );
    }
    const warnings: string[] = [];
    for (const rule of this.#rules) {
      const { count = 0, records = 0 } = this.#expired.get(rule) ?? {};
      const deletes = `the retention rule ${rule.pattern} deletes`;
      if (count > 0)
        warnings.push(`${deletes} up to ${count} of its ${records} restored records now: ${REMEDY}`);
      // Nodes compress differently, so the size in the backup does not show whether the records will fit.
      if (rule.maxTotalBytes !== undefined && records > 0)
        warnings.push(
          `${deletes} the oldest restored records beyond ${rule.maxTotalBytes} bytes, and its partitions have ${sizes.get(rule)} bytes in the backup`,
        );
    }
    return warnings;
  }

  #ruleOf({ name, options }: BackedUpPartition): RetentionRule | undefined {
    return options?.retention === undefined ? ruleFor(this.#rules, name) : undefined;
  }
}
