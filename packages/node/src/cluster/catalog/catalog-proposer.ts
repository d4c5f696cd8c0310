/** Changes catalog entries by running core's Paxos state machine against all reachable nodes. */

import { type Backoff, backoffMs, LIMITS, MendlogError, toMendlogError, VERSION_LOWEST } from '@mendlog/core';
import {
  type CatalogAcceptance,
  CatalogChange,
  type CatalogEntry,
  type ChangeOutcome,
  type ChangeStep,
  type EntryContent,
  forgottenEntry,
  listsToAccept,
  settledEntry,
} from '@mendlog/core/cluster';
import { majorityOf } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { CatalogChangeObserver, ReplicationObserver } from '../../ports/observer.ts';
import { canSpareOne } from '../../protocol/call-routing.ts';
import type { CatalogRequest, CatalogResponse } from '../../protocol/catalog-messages.ts';
import type { Catalog } from './catalog.ts';
import type { SharedRequests } from './shared-requests.ts';

export interface CatalogProposerOptions
  extends CommonParts<'incarnation' | 'runtime' | 'log' | 'peers' | 'placement'> {
  readonly catalog: Catalog;
  readonly requests: SharedRequests;
  readonly observer?: ReplicationObserver | undefined;
}

/** Returns the new content of an entry, or undefined to leave it unchanged. */
export type Decide = (before: CatalogEntry | undefined) => Promise<EntryContent | undefined>;

interface ChangeOptions {
  /** When to stop retrying, on the runtime's clock. Defaults to DECIDED_WITHIN_MS from now. */
  readonly untilMs?: number;
  /** Whether applying the change twice does no harm. It is then retried even if a rival has left its outcome unknown. */
  readonly isRepeatable?: boolean;
}

interface ChangeInFlight {
  readonly partition: string;
  readonly change: CatalogChange;
  readonly decide: Decide;
  /** The membership epoch in which the change began. Promises and acceptances count only in that epoch. */
  readonly epoch: number;
  readonly observer: CatalogChangeObserver | undefined;
}

/**
 * The time limit for deciding the new content of an entry. After it, the caller may have given up and written new
 * records, which a late drop would delete.
 */
const DECIDED_WITHIN_MS = 3000;
/** The random pause lets one of several rivals finish first. */
const RETRY_PAUSE: Backoff = { firstMs: 20, maxMs: 500 };

export class CatalogProposer {
  readonly #options: CatalogProposerOptions;
  readonly #inFlight = new Set<CatalogChange>();

  constructor(options: CatalogProposerOptions) {
    this.#options = options;
  }

  /**
   * Commits the content that `decide` returns as the partition's catalog entry, and retries while other changes get in
   * its way. Rejects with UNAVAILABLE, OVERLOADED, PARTITION_EXISTS or the error of `decide` if nothing was changed, and
   * with WRITE_TIMEOUT if the outcome is unknown.
   */
  async change(partition: string, decide: Decide, options: ChangeOptions = {}): Promise<void> {
    const { runtime } = this.#options;
    const { untilMs = runtime.now() + DECIDED_WITHIN_MS, isRepeatable = false } = options;
    let unknown: MendlogError | undefined;
    for (let failures = 1; ; failures++) {
      try {
        return await this.#attempt(partition, decide, { untilMs, isSettling: false });
      } catch (thrown) {
        const error = toMendlogError(thrown);
        if (error.code === 'WRITE_TIMEOUT') unknown = error;
        const mayRetry = error.details.isContested === true && (isRepeatable || unknown === undefined);
        const pauseMs = backoffMs(RETRY_PAUSE, failures, runtime.random());
        if (!mayRetry || runtime.now() + pauseMs >= untilMs) throw unknown ?? thrown;
        await runtime.pause(pauseMs);
      }
    }
  }

  async #attempt(
    partition: string,
    decide: Decide,
    { untilMs, isSettling }: { readonly untilMs: number; readonly isSettling: boolean },
  ): Promise<void> {
    const { catalog, incarnation, peers } = this.#options;
    const { epoch, move } = peers.view.current;
    if (move?.phase === 'joint' || (move?.phase === 'settling' && !isSettling))
      throw new MendlogError(
        'OVERLOADED',
        `${partition} was not changed while the members switch over; try again in a moment`,
        { details: { isContested: true } },
      );
    catalog.expectCapacity(partition);
    const change = new CatalogChange({
      self: peers.self,
      partition,
      nodes: peers.voters,
      nextVersion: () => catalog.nextVersion(incarnation),
      raise: (counter) => catalog.raise(counter),
      listsFor: (entry) => this.#listsFor(entry),
    });
    this.#inFlight.add(change);
    const observer = this.#options.observer?.catalogChange(partition);
    let step: ChangeStep | undefined = change.start();
    try {
      while (step !== undefined && step.need !== 'nothing') {
        if (step.need === 'content' && this.#options.runtime.now() > untilMs)
          throw new MendlogError(
            'OVERLOADED',
            `${partition} was not changed because the nodes took too long; try again later`,
          );
        observer?.step(step, catalog.entry(partition));
        step = await this.#perform({ partition, change, decide, epoch, observer }, step);
      }
    } catch (thrown) {
      throw change.isInDoubt ? this.#failureOf(partition, 'unknown', { cause: thrown }) : thrown;
    } finally {
      this.#inFlight.delete(change);
      if (step?.need === 'nothing') observer?.step(step, undefined);
      else observer?.abandoned(change.isInDoubt);
    }
    if (step !== undefined && step.outcome !== 'changed')
      throw this.#failureOf(partition, step.outcome, { isContested: change.isInDoubt });
  }

  storeReplaced(nodeId: string): void {
    for (const change of this.#inFlight) change.storeReplaced(nodeId);
  }

  /** Resolves an undecided entry: commits what a majority may have accepted, and nothing else. */
  async settle(partition: string, isDisputed: boolean): Promise<void> {
    const { catalog, runtime } = this.#options;
    await this.#attempt(
      partition,
      async (before) => {
        if (!isDisputed && !catalog.undecided.includes(partition)) return undefined;
        return settledEntry(before);
      },
      { untilMs: runtime.now() + DECIDED_WITHIN_MS, isSettling: true },
    );
  }

  /** Clears a dropped partition's options, unless it has new records, which are located by those options. */
  async forgetOptions(partition: string): Promise<void> {
    try {
      await this.change(partition, async (before) => forgottenEntry(before));
    } catch (thrown) {
      const { code } = toMendlogError(thrown);
      this.#options.log.info('a dropped partition keeps its replication factor', { partition, code });
    }
  }

  /**
   * Returns whether a majority of the nodes has no newer entry for the partition than this node. Also merges their
   * entries into the local catalog.
   */
  async isCurrent(partition: string): Promise<boolean> {
    const { catalog, peers } = this.#options;
    const entry = catalog.entry(partition);
    if (entry === undefined) return true;
    const others = peers.worthWaitingFor(peers.voters).filter((nodeId) => nodeId !== peers.self);
    const responses = await this.#callLive(
      others,
      async (merge) => (await merge({ entries: [entry] })).entries,
    );
    await catalog.merge([...responses.values()].flat());
    const isMajority = responses.size + 1 >= majorityOf(peers.voters.length);
    return isMajority && catalog.entry(partition)?.version.counter === entry.version.counter;
  }

  /**
   * Fetches these partitions' entries from a majority, so that this node knows every successful change, including their
   * creation. Rejects with UNAVAILABLE.
   */
  async refresh(partitions: readonly string[]): Promise<void> {
    const { catalog, peers } = this.#options;
    for (let from = 0; from < partitions.length; from += LIMITS.batchRecordsMax) {
      const newerThan = partitions
        .slice(from, from + LIMITS.batchRecordsMax)
        .map((partition) => ({ partition, version: catalog.entry(partition)?.version ?? VERSION_LOWEST }));
      const { voters } = peers;
      const responses = await this.#callLive(voters, (merge) => merge({ entries: [], newerThan }));
      await catalog.merge([...responses.values()].flatMap(({ newer = [] }) => newer));
      if (responses.size >= majorityOf(voters.length)) continue;
      const missing = voters.filter((nodeId) => !responses.has(nodeId));
      throw new MendlogError(
        'UNAVAILABLE',
        `${missing.join(', ')} cannot be reached or are still recovering`,
        { details: { missing } },
      );
    }
  }

  #listsFor(entry: CatalogEntry): readonly (readonly string[])[] {
    const { catalog, placement } = this.#options;
    const { partition, options } = entry;
    const now = placement.replicaSet(partition);
    const then = placement.replicaSetWith(partition, options.replicationFactor);
    return listsToAccept(entry, catalog.entry(partition), { now, then });
  }

  async #perform(
    { partition, change, decide, epoch, observer }: ChangeInFlight,
    step: Exclude<ChangeStep, { need: 'nothing' }>,
  ): Promise<ChangeStep | undefined> {
    const { catalog, peers } = this.#options;
    switch (step.need) {
      case 'promises': {
        const ballot = { partition, version: step.version };
        const promises = await this.#callLive(
          peers.voters,
          async (merge) => {
            const { promise } = await merge({ entries: [], promise: ballot });
            if (promise === undefined) throw new MendlogError('MALFORMED', 'the response lacks a promise');
            return promise;
          },
          { epoch },
        );
        observer?.promised(promises.values());
        return change.promised(promises);
      }
      case 'learning':
        await catalog.merge(step.entries);
        return change.learned();
      case 'content': {
        const content = await decide(catalog.entry(partition));
        return content === undefined ? undefined : change.content(content);
      }
      case 'acceptances': {
        const { entry } = step;
        const committed = catalog.entry(partition);
        const entries = committed === undefined ? [] : [committed];
        return change.accepted(
          await this.#callLive<CatalogAcceptance>(
            step.nodes,
            async (merge) => (await merge({ entries, accept: entry })).acceptance ?? 'outdated',
            { epoch, needed: entry.lists?.filter((list) => !canSpareOne(list)).flat() },
          ),
        );
      }
      case 'announce': {
        const entries = [step.entry];
        const responses = await this.#callLive(peers.voters, (merge) => merge({ entries }));
        return change.announced(new Set(responses.keys()));
      }
    }
  }

  #failureOf(
    partition: string,
    outcome: Exclude<ChangeOutcome, 'changed'>,
    { cause, isContested = false }: { cause?: unknown; isContested?: boolean } = {},
  ): MendlogError {
    const { peers } = this.#options;
    const missing = peers.voters.filter((nodeId) => !peers.isAlive(nodeId));
    switch (outcome) {
      case 'unreached': {
        const who = missing.length === 0 ? 'a majority of the nodes' : missing.join(', ');
        const why = `${who} cannot be reached or is still recovering: ${partition} was not changed`;
        return new MendlogError('UNAVAILABLE', why, { details: { missing } });
      }
      case 'contested': {
        const why = `${partition} was not changed because of a concurrent change; try again later`;
        return new MendlogError('OVERLOADED', why, { details: { isContested: true } });
      }
      case 'in-use': {
        const why = `${partition} already has records placed under a different replication factor: it was not changed`;
        return new MendlogError('PARTITION_EXISTS', why);
      }
      case 'unknown': {
        const why = `outcome unknown: some nodes have accepted the change of ${partition}. It takes effect within seconds or not at all`;
        return new MendlogError('WRITE_TIMEOUT', why, {
          details: { missing, ...(isContested && { isContested }) },
          cause,
        });
      }
    }
  }

  /**
   * Calls the live nodes, and returns the responses of those that succeeded. It waits for the `needed` ones even if
   * they are impaired.
   */
  async #callLive<Result>(
    nodeIds: readonly string[],
    call: (merge: (request: CatalogRequest) => Promise<CatalogResponse>) => Promise<Result>,
    {
      epoch = this.#options.peers.view.epoch,
      needed = [],
    }: { epoch?: number; needed?: readonly string[] | undefined } = {},
  ): Promise<Map<string, Result>> {
    const { catalog, peers, requests } = this.#options;
    const results = new Map<string, Result>();
    const callOne = (nodeId: string) =>
      call((request) => {
        if (nodeId === peers.self) return peers.view.within(epoch, () => catalog.answer(request));
        peers.view.expect(epoch);
        return requests.step(nodeId, request, !needed.includes(nodeId));
      });
    const fit = peers.worthWaitingFor(nodeIds);
    const live = nodeIds.filter((id) => fit.includes(id) || (needed.includes(id) && peers.isAlive(id)));
    await Promise.allSettled(live.map(async (nodeId) => results.set(nodeId, await callOne(nodeId))));
    return results;
  }
}
