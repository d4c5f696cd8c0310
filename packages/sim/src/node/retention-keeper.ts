/** Keeps partitions within their retention, as the node's keeper does: core's state machine, what it asks for done here. */
import {
  type CatalogEntry,
  countTombstones,
  majorityOf,
  RetentionPass,
  type RetentionStep,
} from '@mendlog/core';
import type { SimulatedNode, WatchedTurn } from './cluster-context.js';
import { answerWith, askLive } from './peer-call.js';
import { atOnce } from './sessions.js';

export class RetentionWorker {
  readonly #node: SimulatedNode;
  readonly #running = new Set<string>();

  constructor(node: SimulatedNode) {
    this.#node = node;
  }

  start(): void {
    const { scenario, scheduler } = this.#node.context;
    if (scenario.retentionEveryUs === 0) return;
    this.#node.every(scenario.retentionEveryUs, () => {
      // What healing finds it has to level by itself.
      if (scheduler.nowUs > scenario.durationUs) return;
      for (const partition of scenario.partitions) this.#look(partition);
    });
  }

  #look(partition: string): void {
    const { id, disk, process, context } = this.#node;
    if (this.#running.has(partition) || this.#node.coordinatorOf(partition) !== id) return;
    this.#running.add(partition);
    const turn = new RetentionPass({
      self: id,
      partition,
      primaries: this.#node.replicaSet(partition),
      store: disk.store,
      retention: () => process.catalog.state.optionsOf(partition).retention,
      isInSync: (nodeId) => this.#node.isAlive(nodeId) && this.#node.isInSyncOn(partition, nodeId),
      nowMs: () => process.clock.sureMs(),
    });
    this.#perform(partition, { turn, watched: context.retentionWatch.begins(partition) }, turn.start());
  }

  #perform(
    partition: string,
    look: { turn: RetentionPass; watched: WatchedTurn },
    step: RetentionStep,
  ): void {
    const { turn, watched } = look;
    const next = (one: RetentionStep) => this.#perform(partition, look, one);
    switch (step.need) {
      case 'cleaned':
        // The store in memory removes at once what is trimmed.
        next(turn.cleaned());
        break;
      case 'level':
        this.#level(partition, [...step.nodes], (isWhole) => next(turn.synced(isWhole)));
        break;
      case 'tombstones':
        next(turn.counted(atOnce(countTombstones(this.#node.disk.store, partition))));
        break;
      case 'trim':
        this.#trim(partition, step.counter, watched, (isDone) =>
          next(isDone ? turn.trimmed() : { need: 'nothing' }),
        );
        break;
      case 'nothing':
        this.#running.delete(partition);
        break;
    }
  }

  #level(partition: string, nodeIds: string[], done: (isWhole: boolean) => void): void {
    const nodeId = nodeIds.shift();
    if (nodeId === undefined) {
      done(true);
      return;
    }
    this.#node.process.sessions.run(partition, nodeId, (outcome) => {
      if (outcome?.isWhole === true) this.#level(partition, nodeIds, done);
      else done(false);
    });
  }

  /** The others first: this node trims when that makes a majority. */
  #trim(partition: string, counter: number, watched: WatchedTurn, done: (isDone: boolean) => void): void {
    const { id, disk, context } = this.#node;
    this.#isCurrent(partition, (isCurrent) => {
      if (!isCurrent) return done(false);
      context.counts.trims += 1;
      if (context.trace.isOn) context.trace.note(id, `retention trims ${partition} to ${counter}`);
      watched.trims(counter);
      const primaries = this.#node.replicaSet(partition);
      const others = primaries.filter((nodeId) => nodeId !== id);
      const trim = answerWith((peer) => peer.disk.trim(partition, counter));
      return askLive(this.#node, others, trim, (told) => {
        const isMajority = told.size + 1 >= majorityOf(primaries.length);
        if (isMajority) disk.trim(partition, counter);
        done(isMajority);
      });
    });
  }

  /** Whether a majority of the nodes has no later entry; what they have is known here then. */
  #isCurrent(partition: string, told: (isCurrent: boolean) => void): void {
    const { id, context, process } = this.#node;
    const { state } = process.catalog;
    const { nodeIds } = context.scenario;
    const entry = state.entry(partition);
    const others = nodeIds.filter((nodeId) => nodeId !== id);
    const entriesOf = answerWith((peer): CatalogEntry[] => peer.process.catalog.state.entries);
    askLive(this.#node, others, entriesOf, (answers) => {
      process.catalog.merge([...answers.values()].flat(), ({ ok }) => {
        const isMajority = answers.size + 1 >= majorityOf(nodeIds.length);
        told(ok && isMajority && state.entry(partition)?.version.counter === entry?.version.counter);
      });
    });
  }
}
