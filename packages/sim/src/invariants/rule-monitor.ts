/**
 * I23: a retention rule never removes the current value of a key. It removes another acknowledged record only if that
 * is too old by true time, or if the rule's partitions are too large. The rule was current during the pass, and the
 * partition had neither retention of its own nor a consumer to wait for (no consumer runs in this simulation).
 */

import { decodeFrame } from '@mendlog/core';
import type { CatalogEntry } from '@mendlog/core/cluster';
import { type RetentionRule, RULES_ENTRY, ruleFor } from '@mendlog/core/extensions';
import { recordName } from '../cluster/disk.ts';
import { losesData } from '../scenario.ts';
import { SKEW_MS_MAX, TrimMonitor } from './retention-monitor.ts';

/** The most disk space that a block with one record takes in addition to the record's frame. */
const BLOCK_BYTES_MAX = 400;

export class RuleMonitor extends TrimMonitor {
  /**
   * Called when a pass over the rules begins. The returned function is called before each of its trims, and checks it.
   */
  passing(): (partition: string, counter: number) => void {
    const { world, scenario } = this.cluster;
    const options = new Map(
      [RULES_ENTRY, ...scenario.partitions].map((name) => [name, this.#optionsFromNow(name)]),
    );
    const counted = scenario.partitions.map((partition) => ({ partition, above: this.#goneTo(partition) }));
    const bytesOf = (rules: readonly RetentionRule[], rule: RetentionRule | undefined): number =>
      counted
        .filter(({ partition }) => ruleFor(rules, partition) === rule)
        .flatMap(({ partition, above }) =>
          this.ledger.all(partition).filter(({ version }) => version.counter > above),
        )
        .reduce((sum, { frame }) => sum + frame.length + (scenario.hasBlockStore ? BLOCK_BYTES_MAX : 0), 0);
    return (partition, counter) => {
      world.count('rule trim');
      const isCovered = options
        .get(partition)?.()
        .some(({ retention, waitFor }) => (retention ?? waitFor) === undefined);
      const limits = (isCovered ? (options.get(RULES_ENTRY)?.() ?? []) : []).map(({ rules = [] }) => {
        const rule = ruleFor(rules, partition);
        return { ...rule, bytes: bytesOf(rules, rule) };
      });
      for (const record of this.live(partition).filter(({ version }) => version.counter <= counter)) {
        const ageMs = Math.round(world.trueMs - record.writtenMs);
        if (
          !limits.some(
            ({ maxAgeMs = Infinity, maxTotalBytes = Infinity, bytes }) =>
              ageMs >= maxAgeMs - SKEW_MS_MAX || bytes > maxTotalBytes,
          )
        )
          world.violated(
            'I23',
            `${recordName(record)} is trimmed at ${ageMs} ms under ${JSON.stringify(limits)}`,
            partition,
          );
      }
      this.trimmed(partition, counter);
      this.#checkKeys(partition);
      const replicas = this.cluster.replicasOf(partition);
      const disks = replicas.flatMap(({ disk, lostDisks }) => [disk, ...lostDisks]);
      if (
        !disks.some(
          (disk) => disk.meta.isRenewed || (disk.flushed.summary(partition)?.fencedTo ?? 0) >= counter,
        )
      )
        world.violated('I23', `${partition} is trimmed where a put may still be acknowledged`, partition);
    };
  }

  /** Checks that, after healing, all replicas have every live record that no rule has trimmed. */
  checkEnd(): void {
    const { scenario, world } = this.cluster;
    if (scenario.simulation !== 'rules') return;
    for (const partition of scenario.partitions) {
      this.#checkKeys(partition);
      for (const record of this.lost(partition))
        world.violated('I23', `${recordName(record)} is lost, and no rule has trimmed it`, partition);
    }
  }

  #checkKeys(partition: string): void {
    for (const record of this.ledger.live(partition, 0))
      if (record.version.counter <= this.trimmedTo(partition) && decodeFrame(record.frame).key !== undefined)
        this.world.violated('I23', `the live key of ${recordName(record)} is trimmed`, partition);
  }

  /**
   * Returns the counter up to which a majority has trimmed a partition. Those records do not count toward a size limit,
   * even if a replica with a full disk still holds them. Returns 0 if the run may lose data or change members.
   */
  #goneTo(partition: string): number {
    if (losesData(this.cluster.scenario) || this.cluster.scenario.members !== undefined) return 0;
    const watermarks = this.cluster
      .replicasOf(partition)
      .map(({ disk }) => disk.flushed.trimmedTo(partition));
    return watermarks.sort((a, b) => b - a)[watermarks.length >> 1] ?? 0;
  }

  #optionsFromNow(name: string): () => CatalogEntry['options'][] {
    const entries = this.catalog.entriesFromNow(name);
    const defaults = this.catalog.hasChanged(name) ? [] : [{}];
    return () => [...defaults, ...entries().map(({ options }) => options)];
  }
}
