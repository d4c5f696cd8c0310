/**
 * Corrects the gaps that a verification has found, in two cases where listings mislead.
 *
 * A replica that missed an overwrite or a deletion still holds the key's old record, so the other replicas seem to lack
 * that record. Looking up the key shows that the holder is the one that is behind, and the gap is counted against it.
 *
 * A record that two replicas both hold and cannot read seems to differ too, if only one of them still knows its hash.
 * Neither lacks it, so it is removed from the gaps. Both report it as corrupt.
 */
import { compareClaims, formatVersion, frameKey, frameVersion, LIMITS, type Version } from '@mendlog/core';
import { type Gap, partOfGap, versionsInGap } from '@mendlog/core/repair';
import type { PartitionCheck } from './partition-check.ts';
import type { ReplicaReaders } from './replica-readers.ts';

/** The most pages of records that one verification reads to find their keys. */
const PAGES_MAX = 1024;

export class OutdatedRecords {
  readonly #readers: ReplicaReaders;
  #pages = 0;

  constructor(readers: ReplicaReaders) {
    this.#readers = readers;
  }

  /**
   * Counts each outdated record in a check's gaps against the replica that holds it. A check that has gaps still has
   * some afterwards, unless they held only records that are corrupt on both replicas.
   */
  async reassign(check: PartitionCheck): Promise<void> {
    for (const heldBy of check.replicas)
      for (const missingOn of check.replicas) {
        const hasMore = (check.recordsOn(heldBy) ?? 0) > (check.recordsOn(missingOn) ?? 0);
        // The common case: the other replica is only behind.
        if (hasMore && !check.gaps.flat().some(between(missingOn, heldBy))) continue;
        if (heldBy < missingOn) await this.#dropCorrupt(check, heldBy, missingOn);
        await this.#reassignBetween(check, heldBy, missingOn);
      }
  }

  async #dropCorrupt(check: PartitionCheck, one: string, other: string): Promise<void> {
    const ofOther = new Set(versionsOf(check, other, one).map(formatVersion));
    if (ofOther.size === 0) return;
    let versions = versionsOf(check, one, other).filter((version) => ofOther.has(formatVersion(version)));
    for (const node of [one, other]) versions = await this.#unreadableOn(node, check.partition, versions);
    if (versions.length === 0) return;
    const corrupt = new Set(versions.map(formatVersion));
    const rest = (gap: Gap): Gap[] =>
      between(one, other)(gap) || between(other, one)(gap)
        ? partOfGap(gap, (version) => !corrupt.has(formatVersion(version)))
        : [gap];
    check.gaps = check.gaps.map((gaps) => gaps.flatMap(rest)).filter((gaps) => gaps.length > 0);
  }

  async #unreadableOn(node: string, partition: string, versions: readonly Version[]): Promise<Version[]> {
    const [readers, found]: [ReplicaReaders, Version[]] = [this.#readers, []];
    for (let at = 0; at < versions.length && this.#pages++ < PAGES_MAX;) {
      const wanted = versions.slice(at, at + LIMITS.rangesMax);
      const [page] = (await readers.fromEach([node], () => readers.frames(node, partition, wanted))).values();
      if (page === undefined) break;
      found.push(...page.unread);
      at += page.reached;
    }
    return found;
  }

  async #reassignBetween(check: PartitionCheck, heldBy: string, missingOn: string): Promise<void> {
    const isMeant = between(heldBy, missingOn);
    const successors = await this.#successors(check, heldBy, missingOn);
    if (successors.size === 0) return;
    const counted = new Set(versionsOf(check, missingOn, heldBy).map(formatVersion));
    // The newer record is in no gap if it was not listed, or if its key keeps changing. The old record is then counted
    // as missing in its place.
    const uncounted = new Set([...successors].flatMap(([old, next]) => (counted.has(next) ? [] : old)));
    const split = (gap: Gap): Gap[] => [
      ...partOfGap(gap, (version) => !successors.has(formatVersion(version))),
      ...partOfGap({ ...gap, heldBy: missingOn, missingOn: heldBy }, (version) =>
        uncounted.has(formatVersion(version)),
      ),
    ];
    check.gaps = check.gaps
      .map((gaps) => gaps.flatMap((gap) => (isMeant(gap) ? split(gap) : gap)))
      .filter((gaps) => gaps.length > 0);
  }

  /** By the version of each outdated record, the version that has replaced it. */
  async #successors(check: PartitionCheck, heldBy: string, missingOn: string): Promise<Map<string, string>> {
    const [readers, { partition }] = [this.#readers, check];
    const found = new Map<string, string>();
    const versions = versionsOf(check, heldBy, missingOn);
    for (let at = 0; at < versions.length;) {
      if (this.#pages++ >= PAGES_MAX) {
        check.mayCountOutdated = true;
        break;
      }
      const wanted = versions.slice(at, at + LIMITS.rangesMax);
      const [page] = (
        await readers.fromEach([heldBy], (node) => readers.frames(node, partition, wanted))
      ).values();
      if (page === undefined) break;
      at += page.reached;
      const claims = page.frames.flatMap((frame) => {
        const keyed = frameKey(frame);
        return keyed === undefined ? [] : { ...keyed, version: frameVersion(frame) };
      });
      if (claims.length === 0) continue;
      const keys = claims.map(({ key }) => key);
      const [states = []] = (
        await readers.fromEach([missingOn], (node) => readers.keyStates(node, partition, keys))
      ).values();
      for (const [i, claim] of claims.entries()) {
        const state = states[i];
        if (typeof state === 'object' && compareClaims(state, claim) > 0)
          found.set(formatVersion(claim.version), formatVersion(state.version));
      }
    }
    return found;
  }
}

function between(heldBy: string, missingOn: string): (gap: Gap) => boolean {
  return (gap) => gap.heldBy === heldBy && gap.missingOn === missingOn;
}

function versionsOf({ gaps }: PartitionCheck, heldBy: string, missingOn: string): Version[] {
  return gaps
    .flat()
    .filter(between(heldBy, missingOn))
    .flatMap((gap) => versionsInGap(gap));
}
