/** A process that runs a consumer over patterns, as its dispatcher sees it. */
import { LIMITS } from '@mendlog/core';
import { covers, seesPartition } from '@mendlog/core/cluster';
import { CONSUMER_LEASE_MS } from '@mendlog/core/extensions';
import type { OriginalCaller } from '../../protocol/identity.ts';
import type { Selection } from './consumer-store.ts';
import type { TakeRequest } from './messages.ts';

export function selects({ patterns, except }: Selection, partition: string): boolean {
  return patterns.some((one) => covers(one, partition)) && !except.some((one) => covers(one, partition));
}

/** Returns patterns that match at least the selected partitions, and are few enough for one call. */
export function patternsOf(selections: readonly Selection[]): string[] {
  const patterns = new Set(selections.flatMap((selection) => selection.patterns));
  return patterns.size > LIMITS.rangesMax ? ['*'] : [...patterns];
}

/** Whether a partition may be in both selections. */
export function overlaps(a: Selection, b: Selection): boolean {
  return [...a.patterns, ...b.patterns].some((pattern) => selects(a, pattern) && selects(b, pattern));
}

export class PatternWorker {
  readonly owner: string;
  readonly selection: Selection;
  /** The partitions that its token was refused, with the time of the next attempt. Other workers may get those. */
  readonly refused = new Map<string, number>();
  /** Its latest call, who made that, and when it began. */
  request: TakeRequest;
  caller: OriginalCaller;
  seenMs = 0;
  /** The sweep that the worker began with. Undefined until that is complete. */
  sweep: number | undefined;
  /** Whether its sweep has found a position in one of its partitions. */
  hasPositions = false;
  /** Ends the wait of its call in progress. */
  wake = (): void => {};

  constructor(request: TakeRequest, caller: OriginalCaller) {
    this.owner = request.owner;
    this.selection = { patterns: request.patterns, except: request.except };
    this.caller = caller;
    this.request = request;
  }

  get leaseMs(): number {
    return this.request.leaseMs ?? CONSUMER_LEASE_MS;
  }

  /** The names and patterns that its token may read. */
  get readable(): string[] {
    const { callerGrants = {}, callerPrefix = '' } = this.caller;
    return (callerGrants.read ?? []).map((pattern) => callerPrefix + pattern);
  }

  /** A worker learns only of the partitions that its token may know of. */
  sees(partition: string): boolean {
    const { callerGrants = {}, callerPrefix = '' } = this.caller;
    return (
      selects(this.selection, partition) && seesPartition(callerGrants, partition.slice(callerPrefix.length))
    );
  }

  wants(partition: string): boolean {
    return !this.refused.has(partition) && this.sees(partition);
  }
}
