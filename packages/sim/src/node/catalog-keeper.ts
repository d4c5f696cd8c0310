/**
 * A node's catalog: core's state of it, kept on the simulated disk. One call after another, since each is decided by what
 * those before it have left, and answered when that is flushed.
 */
import {
  type CatalogAcceptance,
  type CatalogEntry,
  type CatalogPromise,
  type CatalogSlot,
  CatalogState,
  holdsAbove,
  MendlogError,
  type ProposedEntry,
  toMendlogError,
} from '@mendlog/core';
import type { Answer } from '../world/network.js';
import type { NodeCatalog, SimulatedNode } from './cluster-context.js';

type Done<Value> = (answer: Answer<Value>) => void;

const KEPT: Answer<void> = { ok: true, value: undefined };

export class CatalogKeeper implements NodeCatalog {
  readonly state: CatalogState;
  readonly #node: SimulatedNode;
  /** The first is under way. */
  readonly #turns: (() => void)[] = [];

  constructor(node: SimulatedNode) {
    const { kernel, tagKeyOf, scenario } = node.context;
    const { store } = node.disk;
    this.#node = node;
    this.state = new CatalogState(
      {
        kernel,
        key: tagKeyOf(''),
        replicas: ({ replicationFactor = scenario.replicationFactor }) => replicationFactor,
        isReplica: (partition, replicas) => node.replicaSetWith(partition, replicas).includes(node.id),
        holdsAbove: (partition, counter) => holdsAbove(store, partition, counter),
      },
      store.catalog(),
    );
    // A crash may have come between an entry and its trim.
    this.#trimTo(this.state.entries);
  }

  merge(entries: readonly CatalogEntry[], done: Done<void>): void {
    this.#inTurn(done, (end) => {
      const { slots, moved } = this.state.learn(entries);
      this.#put(slots, (kept) => {
        if (!kept.ok) return end(kept);
        this.#trimTo(slots);
        this.#keep(slots);
        for (const partition of moved) this.#node.process.coordinator.writes.moved(partition);
        return end(KEPT);
      });
    });
  }

  promise(
    { partition, version }: Pick<CatalogEntry, 'partition' | 'version'>,
    done: Done<CatalogPromise>,
  ): void {
    this.#inTurn(done, (end) => {
      this.#expectInSync();
      const { answer, slots } = this.state.promise(partition, version);
      this.#putAndKeep(slots, answer, end);
    });
  }

  accept(entry: ProposedEntry, done: Done<CatalogAcceptance>): void {
    const { partition } = entry;
    const reopened: Done<CatalogAcceptance> = (answer) => {
      this.state.reopen(partition);
      done(answer);
    };
    this.#inTurn(reopened, (end) => {
      this.#expectInSync();
      this.state.close(entry);
      // What was taken before is seen by who decides now: the disk flushes in order.
      this.#flush([], (flushed) => {
        if (!flushed.ok) return end(flushed);
        const { answer, slots } = this.state.accept(entry);
        return this.#putAndKeep(slots, answer, end);
      });
    });
  }

  #putAndKeep<Value>(slots: readonly CatalogSlot[], value: Value, end: Done<Value>): void {
    this.#put(slots, (kept) => {
      if (!kept.ok) return end(kept);
      this.#keep(slots);
      return end({ ok: true, value });
    });
  }

  #keep(slots: readonly CatalogSlot[]): void {
    this.state.keep(slots);
    for (const { partition } of slots) {
      const entry = this.state.entry(partition);
      if (entry !== undefined) this.#node.context.catalogWatch.committed(this.#node, entry);
    }
  }

  #put(slots: readonly CatalogSlot[], done: Done<void>): void {
    if (slots.length === 0) done(KEPT);
    else this.#flush(slots, done);
  }

  #flush(slots: readonly CatalogSlot[], done: Done<void>): void {
    const { disk, epoch } = this.#node;
    disk.putCatalog(slots, (answer) => this.#node.run(epoch, () => done(answer.ok ? KEPT : answer)));
  }

  #trimTo(entries: readonly CatalogEntry[]): void {
    for (const { partition, floor } of entries) if (floor > 0) this.#node.disk.trim(partition, floor);
  }

  #expectInSync(): void {
    if (!this.#node.process.votes.isInSync)
      throw new MendlogError('NO_VOTE', `the store of ${this.#node.id} is new: it decides nothing yet`);
  }

  #inTurn<Value>(done: Done<Value>, work: (end: Done<Value>) => void): void {
    const end: Done<Value> = (answer) => {
      done(answer);
      this.#turns.shift();
      this.#turns[0]?.();
    };
    this.#turns.push(() => {
      try {
        work(end);
      } catch (thrown) {
        end({ ok: false, error: toMendlogError(thrown) });
      }
    });
    if (this.#turns.length === 1) this.#turns[0]?.();
  }
}
