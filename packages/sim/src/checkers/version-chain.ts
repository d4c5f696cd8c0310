/**
 * I3 for conditional puts. The other checks treat one as a put, and a conflict as a failed put, so they cover real-time
 * order and refused values. This one sorts each key's writes by version, and checks the conditions against that chain:
 *
 *   - A put that took effect directly follows the version that it expected, so no version has two winners.
 *   - A put got a conflict only if its condition could have been false at some time during the call.
 *
 * A write with an unknown outcome is in the chain if a get returned it. Otherwise it is hidden: it may lie in any gap.
 * A call that only a hidden write explains counts as unchecked.
 */
import { compareVersions, formatVersion, type Version } from '@mendlog/core';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/history-line.ts';
import { type CheckReport, ReportBuilder } from './check-report.ts';
import { countLeading } from './count-leading.ts';
import { groupsOf, keyName } from './groups.ts';

interface Link {
  readonly write: Operation;
  readonly version: Version;
  /** The time by which the write had certainly taken effect. */
  doneBy: number;
}

type Verdict = 'holds' | 'hidden' | 'broken';

export function checkVersionChains({ operations }: History): CheckReport {
  const builder = new ReportBuilder('I3', 'conditions');
  const keyed = operations.filter(({ key }) => key !== null);
  for (const calls of groupsOf(keyed, keyName)) {
    if (calls.every(({ condition }) => condition === undefined)) continue;
    const chain = new Chain(calls);
    const count = (verdict: Verdict, call: Operation, explain: () => [string, Link | undefined]): void => {
      if (verdict === 'hidden') builder.unchecked += 1;
      else builder.checked += 1;
      if (verdict !== 'broken') return;
      builder.found(() => {
        const [message, other] = explain();
        const { partition, key } = call;
        return { partition, key, message, operations: other === undefined ? [call] : [other.write, call] };
      });
    };
    for (const [i, link] of chain.links.entries()) {
      const { write } = link;
      if (write.condition === undefined) continue;
      const previous = chain.links[i - 1];
      const { expectedVersion } = write.condition;
      count(chain.judgeWinner(link, previous, expectedVersion), write, () => [
        `a put that expected ${describe(expectedVersion)} directly followed ${describe(previous?.version ?? null)}`,
        previous,
      ]);
    }
    for (const call of calls) {
      if (call.condition?.isConflict !== true) continue;
      const { expectedVersion } = call.condition;
      count(chain.judgeConflict(call, expectedVersion), call, () => [
        `a put that expected ${describe(expectedVersion)} got a conflict, although its condition held throughout`,
        undefined,
      ]);
    }
  }
  return builder.report();
}

/** The writes of one key. */
class Chain {
  /** The writes with a known version, in its order. */
  readonly links: Link[] = [];
  /** The other writes that may have taken effect, by start time. */
  readonly #hidden: Operation[] = [];
  /** The hidden deletes that have not yet explained an absence, by start time. */
  readonly #spareDeletes: Operation[];

  constructor(calls: readonly Operation[]) {
    const firstReads = new Map<string | null, Operation>();
    for (const call of calls)
      if (call.op === 'get' && call.value !== null && call.version !== null)
        if (endOf(call) < endOf(firstReads.get(call.value))) firstReads.set(call.value, call);
    for (const write of calls) {
      if (write.op === 'get' || write.outcome === 'fail') continue;
      const read = firstReads.get(write.value);
      const version = write.version ?? read?.version ?? null;
      const doneBy = Math.min(endOf(write.outcome === 'ok' ? write : undefined), endOf(read));
      if (version === null) this.#hidden.push(write);
      else this.links.push({ write, version, doneBy });
    }
    this.links.sort((a, b) => compareVersions(a.version, b.version));
    let laterDoneBy = Number.POSITIVE_INFINITY;
    for (const link of [...this.links].reverse()) {
      laterDoneBy = Math.min(laterDoneBy, link.doneBy);
      link.doneBy = laterDoneBy;
    }
    this.#hidden.sort((a, b) => a.start - b.start);
    this.#spareDeletes = this.#hidden.filter(({ op }) => op === 'delete');
  }

  /** Judges a conditional put that took effect. Must be called in the order of the chain. */
  judgeWinner(link: Link, previous: Link | undefined, expected: Version | null): Verdict {
    if (expected === null) {
      if (previous === undefined || previous.write.op === 'delete') return 'holds';
      const [spare] = this.#spareDeletes;
      if (spare === undefined || spare.start > link.doneBy) return 'broken';
      this.#spareDeletes.shift();
      return 'hidden';
    }
    const order = previous === undefined ? -1 : compareVersions(previous.version, expected);
    if (order === 0) return previous?.write.op === 'put' ? 'holds' : 'broken';
    const isBetween = order < 0 && compareVersions(expected, link.version) < 0;
    return isBetween && this.#hiddenBy(link.doneBy).some(({ op }) => op === 'put') ? 'hidden' : 'broken';
  }

  judgeConflict(call: Operation, expected: Version | null): Verdict {
    const end = endOf(call);
    if (expected === null) {
      // The walk begins at the last write that preceded the call.
      const preceding = countLeading(this.links, ({ doneBy }) => doneBy < call.start);
      for (let i = Math.max(0, preceding - 1); ; i++) {
        const write = this.links[i]?.write;
        if (write === undefined || write.start > end) break;
        if (write.op === 'put') return 'holds';
      }
      return this.#hiddenBy(end).some(({ op }) => op === 'put') ? 'hidden' : 'broken';
    }
    const at = countLeading(this.links, ({ version }) => compareVersions(version, expected) < 0);
    const [link, next] = [this.links[at], this.links[at + 1]];
    if (link === undefined || !isSame(link.version, expected) || link.write.op === 'delete') return 'holds';
    if (link.doneBy >= call.start || (next !== undefined && next.write.start <= end)) return 'holds';
    // If the version has a winner, no hidden write replaced it.
    if (isSame(next?.write.condition?.expectedVersion, expected)) return 'broken';
    const canReplace = ({ condition }: Operation): boolean =>
      condition === undefined || isSame(condition.expectedVersion, expected);
    return this.#hiddenBy(end).some(canReplace) ? 'hidden' : 'broken';
  }

  #hiddenBy(time: number): Operation[] {
    return this.#hidden.filter(({ start }) => start <= time);
  }
}

function endOf(call: Operation | undefined): number {
  return call?.end ?? Number.POSITIVE_INFINITY;
}

function isSame(version: Version | null | undefined, other: Version): boolean {
  return version !== null && version !== undefined && compareVersions(version, other) === 0;
}

function describe(version: Version | null): string {
  return version === null ? 'an absent key' : formatVersion(version);
}
