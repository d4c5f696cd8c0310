/** Changes of whole partitions, as the node that coordinates a partition carries them out. */
import {
  type CatalogEntry,
  configuredEntry,
  createdEntry,
  droppedEntry,
  type EntryContent,
  forgottenEntry,
  majorityOf,
  NO_VOTE,
  settledEntry,
} from '@mendlog/core';
import type { EntryOutcome, NodeChanges, PartitionChange, SimulatedNode } from './cluster-context.js';
import { changeEntry, type Decide } from './entry-change.js';
import { answerWith, askLive } from './peer-call.js';

export class PartitionChanges implements NodeChanges {
  readonly #node: SimulatedNode;
  readonly #incarnation: string;
  /** By partition; the first is under way. */
  readonly #turns = new Map<string, (() => void)[]>();

  constructor(node: SimulatedNode, incarnation: string) {
    this.#node = node;
    this.#incarnation = incarnation;
  }

  carryOut(change: PartitionChange, ended: (outcome: EntryOutcome) => void): void {
    const { partition } = change;
    this.#inTurn(partition, (end) => {
      const done = (outcome: EntryOutcome) => {
        end();
        ended(outcome);
      };
      this.#change(partition, this.#decisionOf(change), (outcome) => {
        if (outcome !== 'changed' || change.change !== 'drop') return done(outcome);
        return this.#forgetOptions(partition, () => done(outcome));
      });
    });
  }

  settle(partition: string, ended: () => void): void {
    const { state } = this.#node.process.catalog;
    this.#inTurn(partition, (end) => {
      const decide: Decide = (before, decided) =>
        decided(state.undecided.includes(partition) ? settledEntry(before) : undefined);
      this.#change(partition, decide, () => {
        end();
        ended();
      });
    });
  }

  #forgetOptions(partition: string, ended: () => void): void {
    const { replicationFactor } = this.#node.process.catalog.state.optionsOf(partition);
    if (replicationFactor === undefined) ended();
    else this.#change(partition, (before, decided) => decided(forgottenEntry(before)), ended);
  }

  #change(partition: string, decide: Decide, ended: (outcome: EntryOutcome) => void): void {
    changeEntry(this.#node, { partition, incarnation: this.#incarnation, decide, ended });
  }

  #decisionOf(change: PartitionChange): Decide {
    const { partition } = change;
    return (before, decided) => {
      this.#isKnown(partition, (isKnown) => {
        if (isKnown === undefined || isKnown === (change.change === 'create')) return decided(undefined);
        switch (change.change) {
          case 'create':
            return decided(createdEntry(before, change.options));
          case 'configure':
            return decided(configuredEntry(before, change.settings));
          case 'drop':
            return this.#drop(partition, before, decided);
        }
      });
    };
  }

  /** It was created, or holds records on a quorum's replicas; undefined where too few answer. */
  #isKnown(partition: string, told: (isKnown: boolean | undefined) => void): void {
    if (this.#node.process.catalog.state.exists(partition)) {
      told(true);
      return;
    }
    this.#ofPrimaries(
      partition,
      (peer) => {
        if (!peer.isInSyncOn(partition, peer.id)) return undefined;
        return { head: peer.disk.store.head(partition), trimmedTo: peer.disk.trimmedTo(partition) };
      },
      (answers) => {
        if (answers === undefined) return told(undefined);
        const highest = (counters: number[]) => Math.max(...counters);
        return told(
          highest(answers.map(({ head }) => head)) > highest(answers.map(({ trimmedTo }) => trimmedTo)),
        );
      },
    );
  }

  /** What is acknowledged from now on lies above the head that a majority knows of. */
  #drop(
    partition: string,
    before: CatalogEntry | undefined,
    decided: (content: EntryContent | undefined) => void,
  ): void {
    const reportHead = (peer: SimulatedNode) => {
      const [head = NO_VOTE] = peer.process.coordinator.writes.reportHeads([partition]);
      return head === NO_VOTE ? undefined : head;
    };
    this.#ofPrimaries(partition, reportHead, (heads) => {
      if (heads === undefined) return decided(undefined);
      const head = Math.max(...heads);
      if (head === 0) return decided(droppedEntry(before, head));
      const fence = ({ disk }: SimulatedNode) => disk.fence(partition, head, disk.purgedTo(partition));
      return this.#ofPrimaries(partition, fence, (fenced) =>
        decided(fenced === undefined ? undefined : droppedEntry(before, head)),
      );
    });
  }

  /** Those that have no vote tell nothing. Undefined where a majority does not answer. */
  #ofPrimaries<Value>(
    partition: string,
    tell: (peer: SimulatedNode) => Value | undefined,
    done: (answers: Value[] | undefined) => void,
  ): void {
    const primaries = this.#node.replicaSet(partition);
    askLive(this.#node, primaries, answerWith(tell), (told) => {
      const answers = [...told.values()].filter((answer) => answer !== undefined);
      done(answers.length < majorityOf(primaries.length) ? undefined : answers);
    });
  }

  #inTurn(partition: string, work: (end: () => void) => void): void {
    const turns = this.#turns.get(partition) ?? [];
    this.#turns.set(partition, turns);
    turns.push(() =>
      work(() => {
        turns.shift();
        turns[0]?.();
      }),
    );
    if (turns.length === 1) turns[0]?.();
  }
}
