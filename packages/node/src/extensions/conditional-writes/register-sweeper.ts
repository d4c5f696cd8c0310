/**
 * Empties and removes registers: those in the shared partition, those of dropped partitions, all before a wipe, and all
 * after a restore, so that a loss is reported even if nobody uses its partition.
 */
import { forEachConcurrently, frameIsTombstone, placedAs, readFrame } from '@mendlog/core';
import { droppedEntry } from '@mendlog/core/cluster';
import {
  BALLOTS_PARTITION,
  ballotsOf,
  decodeBatchState,
  holdsBallots,
  usedKeysOf,
} from '@mendlog/core/extensions';
import { tasksOf } from '@mendlog/transport/tasks';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { OwnerPorts } from './owner-ports.ts';
import type { PartitionOwners } from './partition-owners.ts';
import type { ConditionPeers } from './peer-calls.ts';
import type { PinnedHeads } from './pinned-snapshots.ts';
import type { RegisterStores } from './register-stores.ts';
import type { SharedBallots } from './shared-ballots.ts';

interface SweeperParts extends Uses<'runtime' | 'store' | 'placement' | 'catalog' | 'entries' | 'changes'> {
  readonly peers: ConditionPeers;
  readonly ports: OwnerPorts;
  readonly owners: PartitionOwners;
  readonly pins: PinnedHeads;
  readonly stores: RegisterStores;
  readonly shared: SharedBallots;
  /** Resolves once every batch that was decided so far is published, and gone from the partition's register. */
  readonly settle: (partition: string) => Promise<unknown>;
}

const PARALLEL_REGISTERS = 32;
const SWEEP_INTERVAL_MS = 1000;
/** Dropped partitions are looked for only in one of this many sweeps, because a drop normally removes the register. */
const SWEEPS_PER_SEARCH = 15;

export class RegisterSweeper {
  readonly #parts: SweeperParts;
  readonly #task: { close(): Promise<void> };
  #sweeps = 0;
  /** The latest restore of all nodes, and the companions that may not have had a takeover since. */
  #restore: { readonly fromMs: number; readonly unchecked: Set<string> } | undefined;

  constructor(parts: SweeperParts) {
    this.#parts = parts;
    const { runtime } = parts;
    this.#task = tasksOf(runtime).every('serial-registers', SWEEP_INTERVAL_MS, () =>
      this.#sweep().catch((thrown: unknown) => reportUnlessCoded(runtime, 'serial-registers', thrown)),
    );
  }

  close(): Promise<void> {
    return this.#task.close();
  }

  /**
   * Removes the register of a partition that has no records and was dropped or never created. Its idempotency keys normally
   * stay, for a repeated `modify()`. If its replicas may change, they go too, and every node learns both watermarks.
   */
  async remove(partition: string, { mayMove }: { readonly mayMove: boolean }): Promise<void> {
    const { ports, owners, stores, catalog, entries, changes } = this.#parts;
    if (catalog.exists(partition)) return;
    const [ballots, keys] = [ballotsOf(partition), usedKeysOf(partition)];
    // The companions are read first, so that these counters cover nothing of a later write.
    const heads = await Promise.all([ports.readHead(ballots), ports.readHead(keys)]);
    const { head, trimmedTo } = await stores.bounds(partition);
    const removedTo = Math.max(catalog.entry(partition)?.floor ?? 0, trimmedTo);
    if (await ports.registers.mayExist(partition)) {
      heads[0] = await owners.run<number>(partition, {
        caller: LOCAL_CALLER,
        bytes: 0,
        // @mutation register-in-use-removed
        run: async (ballot) => (ballot.head > removedTo ? 0 : await ballot.retire()),
      });
      if (heads[0] === 0) return;
      await changes.trimReplicas(ballots, heads[0]);
    } else if (head > removedTo) return;
    if (!mayMove) return;
    for (const [companion, floor] of [
      [ballots, heads[0]],
      [keys, heads[1]],
    ] as const)
      if (floor > 0) await entries.change(companion, async (before) => droppedEntry(before, floor));
  }

  /** Empties every register that holds records, in the state of any ballot. The replicas must agree. */
  async emptyAll(): Promise<void> {
    const { peers } = this.#parts;
    await this.#moveShared();
    const ask = (node: string) => peers.connectionTo(node).call.peer.emptyRegisters.mutate(undefined);
    await Promise.all(peers.nodeIds.map((node) => (node === peers.self ? this.emptyHere() : ask(node))));
  }

  /** Does that for the companions whose first replica is this node, and drops the replaced values that it has in memory. */
  async emptyHere(): Promise<void> {
    const { peers, placement, pins } = this.#parts;
    pins.endAll();
    const own = this.#companions().filter((home) => placement.oldReplicas(home)[0] === peers.self);
    await forEachConcurrently(own, PARALLEL_REGISTERS, (home) => this.#emptyIn(home));
  }

  async #emptyIn(home: string): Promise<void> {
    const { stores, settle } = this.#parts;
    for await (const keys of stores.keys(home, '')) {
      const states = keys.filter((key) => key.includes('/'));
      const frames = await Promise.all(states.map((key) => stores.view(home).get(key)));
      const filled = states.filter((_, i) => holdsRecords(frames[i]));
      await forEachConcurrently(partitionsOf(filled), PARALLEL_REGISTERS, async (partition) => {
        await settle(partition);
      });
    }
  }

  async #sweep(): Promise<void> {
    const { store, catalog, shared } = this.#parts;
    const isDue = shared.isClosed ? !shared.isEmpty : store.head(BALLOTS_PARTITION) > 0;
    if (isDue && this.#leads(BALLOTS_PARTITION)) {
      await this.#moveShared();
      await shared.noteEmpty();
    }
    await this.#settleRestored();
    if (++this.#sweeps % SWEEPS_PER_SEARCH > 0) return;
    for (const partition of this.#companions().map(placedAs))
      if (
        !catalog.exists(partition) &&
        store.head(partition) <= store.trimmedTo(partition) &&
        this.#leads(partition)
      )
        await this.remove(partition, { mayMove: false });
  }

  async #settleRestored(): Promise<void> {
    const { runtime, ports, store, settle } = this.#parts;
    const fromMs = ports.restores().at(-1)?.fromMs;
    if (fromMs === undefined) return;
    if (this.#restore?.fromMs !== fromMs) this.#restore = { fromMs, unchecked: new Set(this.#companions()) };
    const { unchecked } = this.#restore;
    await forEachConcurrently([...unchecked], PARALLEL_REGISTERS, async (home) => {
      const partition = placedAs(home);
      try {
        if (store.head(partition) > store.trimmedTo(partition)) {
          // Each start asks this again. Any one replica's state proves a check, so no other node is needed for it.
          const state = await ports.registers.highestIn(home, partition, 'ONE');
          if (state?.checkedRestoreMs !== fromMs) await settle(partition);
        }
        unchecked.delete(home);
      } catch (thrown) {
        reportUnlessCoded(runtime, 'serial-registers', thrown);
      }
    });
  }

  /** Moves all registers out of the shared partition. It tries each, and then rejects if one has failed. */
  async #moveShared(): Promise<void> {
    const { stores, shared } = this.#parts;
    await shared.close();
    await shared.announceClosing();
    const failures: unknown[] = [];
    for await (const keys of stores.keys(BALLOTS_PARTITION, ''))
      await forEachConcurrently(partitionsOf(keys), PARALLEL_REGISTERS, (partition) =>
        this.#move(partition).catch((thrown: unknown) => {
          failures[0] = thrown;
        }),
      );
    if (failures.length > 0) throw failures[0];
  }

  async #move(partition: string): Promise<void> {
    const { ports, owners, stores, settle } = this.#parts;
    await settle(partition);
    // An owner that has not heard of the closing has answered from the shared partition.
    if ((await ports.registers.highestIn(ballotsOf(partition), partition)) === null)
      await owners.head(partition, LOCAL_CALLER, { empties: true });
    // The state there may be undecided, while a later ballot has yet to read the shared partition.
    else await settle(partition);
    await stores.deleteAll(BALLOTS_PARTITION, `${partition}/`);
    await stores.delete(BALLOTS_PARTITION, partition);
  }

  /** The companions that hold a register here. */
  #companions(): string[] {
    const held = this.#parts.store.summaries({ prefix: `${BALLOTS_PARTITION}.`, hasRecords: true });
    return Array.from(held, ({ partition }) => partition).filter(holdsBallots);
  }

  #leads(partition: string): boolean {
    const { peers, placement } = this.#parts;
    return peers.fitness.coordinatorAmong(placement.replicaSet(partition)) === peers.self;
  }
}

function holdsRecords(state: Uint8Array | undefined): boolean {
  return (
    state !== undefined &&
    !frameIsTombstone(state) &&
    decodeBatchState(readFrame(state).value).runs.length > 0
  );
}

/** The partitions to whose registers these keys belong. */
function partitionsOf(keys: readonly string[]): string[] {
  return [...new Set(keys.map((key) => key.replace(/\/.*/, '')))];
}
