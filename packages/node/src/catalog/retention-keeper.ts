/**
 * Keeps partitions within their retention: now and then core's state machine looks at the oldest records of each partition
 * that this node leads and that has limits, and has what is over them trimmed, page by page, on all replicas.
 */
import {
  countTombstones,
  type RetentionStep,
  RetentionTurn,
  type Store,
  toMendlogError,
} from '@mendlog/core';
import { inPieces } from '../in-pieces.js';
import type { Log } from '../log.js';
import type { Clocks } from '../membership/clocks.js';
import type { Peers } from '../membership/peers.js';
import type { Placement } from '../membership/placement.js';
import { Turns } from '../turns.js';
import type { VoteKeeper } from '../votes/vote-keeper.js';
import type { Catalog } from './catalog.js';
import type { PartitionChanges } from './partition-changes.js';

export interface RetentionKeeperOptions {
  readonly store: Store;
  readonly catalog: Catalog;
  readonly changes: PartitionChanges;
  readonly peers: Peers;
  readonly clocks: Pick<Clocks, 'sureMs'>;
  readonly placement: Placement;
  readonly votes: Pick<VoteKeeper, 'votes'>;
  /** Levels a partition with a peer; resolves with whether everything is here that the peer held when it began. */
  readonly compare: (partition: string, nodeId: string) => Promise<boolean>;
  readonly log: Log;
  readonly intervalMs: number;
}

/** What is left then goes on by itself, and is looked at in the next turn. */
const TRIM_STEPS_MAX = 16;

export class RetentionKeeper {
  readonly #options: RetentionKeeperOptions;
  readonly #turns: Turns;

  constructor(options: RetentionKeeperOptions) {
    this.#options = options;
    this.#turns = new Turns(options.intervalMs, () => this.#turn());
  }

  async close(): Promise<void> {
    await this.#turns.close();
  }

  async #turn(): Promise<void> {
    const { catalog, log, peers, placement } = this.#options;
    for (const { partition, options } of catalog.existing()) {
      const leader = peers.firstAlive(placement.primaries(partition));
      if (options.retention === undefined || leader !== peers.self) continue;
      try {
        await this.#trim(partition);
      } catch (thrown) {
        log.warn('retention could not trim', { partition, error: toMendlogError(thrown).message });
      }
    }
  }

  async #trim(partition: string): Promise<void> {
    const { store, catalog, clocks, peers, placement, votes } = this.#options;
    const turn = new RetentionTurn({
      self: peers.self,
      partition,
      get primaries() {
        return placement.primaries(partition);
      },
      store,
      retention: () => catalog.optionsOf(partition).retention,
      hasVote: (nodeId) => peers.isAlive(nodeId) && votes.votes(partition, nodeId),
      nowMs: () => clocks.sureMs(),
    });
    let step = turn.start();
    while (step.need !== 'nothing' && !this.#turns.isClosed)
      step = await this.#perform(partition, turn, step);
  }

  async #perform(
    partition: string,
    turn: RetentionTurn,
    step: Exclude<RetentionStep, { need: 'nothing' }>,
  ): Promise<RetentionStep> {
    const { store, changes } = this.#options;
    switch (step.need) {
      case 'cleaned':
        await this.#clean(partition);
        return turn.cleaned();
      case 'level':
        return turn.levelled(await this.#level(partition, step.nodes));
      case 'tombstones':
        return turn.counted(await inPieces(countTombstones(store, partition)));
      case 'trim':
        await changes.trimTo(partition, step.counter);
        return turn.trimmed();
    }
  }

  /** On a disk that is short it takes many small steps, of which a call waits for one. */
  async #clean(partition: string): Promise<void> {
    for (let step = 0; step < TRIM_STEPS_MAX; step++) {
      const { trimmedTo = 0, cleanedTo = 0 } = this.#options.store.summary(partition) ?? {};
      if (cleanedTo >= trimmedTo) return;
      await this.#options.store.trim(partition, trimmedTo);
    }
  }

  async #level(partition: string, nodeIds: readonly string[]): Promise<boolean> {
    for (const nodeId of nodeIds) if (!(await this.#options.compare(partition, nodeId))) return false;
    return true;
  }
}
