/**
 * Opens the register of a serial partition, which lives in a companion on the partition's own replicas. A register of
 * store format 14 is taken over from the shared partition (shared-ballots.ts).
 *
 * A drop trims the register up to its last state. A replaced owner's proposal can still arrive above that, so a takeover
 * ignores the states of ballots at or below the watermark.
 */
import { frameCounter, ORIGIN_HIGHEST, readFrame, toMendlogError, type Version } from '@mendlog/core';
import {
  BALLOTS_PARTITION,
  type BatchState,
  ballotsOf,
  decodeBatchState,
  encodeBatchState,
} from '@mendlog/core/extensions';
import {
  type Ballot,
  KeyRegister,
  type RegisterStore,
  replaced,
  stateKeyOf,
} from '../../quorum/compare-and-set-register.ts';
import type { Uses } from '../../replica/extension-host.ts';
import { collectPromises, type PromiseParts } from './promises.ts';
import type { RegisterStores, StoreView } from './register-stores.ts';
import type { SharedBallots } from './shared-ballots.ts';

export interface SerialBallot extends Ballot<BatchState> {
  readonly version: Version;
  readonly store: StoreView;
  /** Whether the register has come from the shared partition just now. */
  readonly isMoved?: boolean;
  /** Whether no replica had an intact copy of the highest state. `found` is then null. */
  readonly isLost: boolean;
  /** Deletes the states that sort after this key, which are those of lower ballots. */
  deleteStatesAfter(key: string): Promise<void>;
}

interface RegisterParts extends PromiseParts, Uses<'incarnation'> {
  readonly stores: RegisterStores;
  readonly shared: SharedBallots;
}

const CODEC = {
  encode: (state: BatchState | null) => encodeBatchState(state as BatchState),
  decode: decodeBatchState,
};

export class SerialRegisters {
  readonly #parts: RegisterParts;
  readonly #stores: RegisterStores;
  readonly #shared: SharedBallots;

  constructor(parts: RegisterParts) {
    this.#parts = parts;
    this.#stores = parts.stores;
    this.#shared = parts.shared;
  }

  /** Starts a ballot, which ends all earlier ones. */
  async takeOver(partition: string): Promise<SerialBallot> {
    // A change of the catalog is slow while a node pauses. If it fails here, the next takeover repeats it.
    if (this.#shared.mayBeUsed) await this.#shared.close();
    else this.#shared.close().catch(() => {});
    const own = await this.#takeOverIn(ballotsOf(partition), partition);
    // @mutation shared-register-ignored
    if (own.found !== null || own.isLost || !(await this.#isInShared(partition))) return own;
    // Only a register that has moved is removed, so what is left in the shared partition is outdated.
    // @mutation removed-register-moved-again
    if ((await this.#stores.bounds(ballotsOf(partition))).trimmedTo > 0) return own;
    const { found, isLost } = await this.#takeOverIn(BALLOTS_PARTITION, partition);
    return { ...own, found, isLost, isMoved: true };
  }

  /** Whether the partition may have a register. If not, no batch of it is in flight. */
  async mayExist(partition: string): Promise<boolean> {
    if (!this.#shared.isEmpty && (await this.#isIn(BALLOTS_PARTITION, partition))) return true;
    return await this.#isIn(ballotsOf(partition), partition);
  }

  /** Reads the highest state without a takeover, although it may be undone. */
  async highest(partition: string): Promise<BatchState | null> {
    const own = await this.highestIn(ballotsOf(partition), partition);
    return own ?? (this.#shared.isEmpty ? null : await this.highestIn(BALLOTS_PARTITION, partition));
  }

  highestIn(home: string, partition: string, level?: 'ONE'): Promise<BatchState | null> {
    return new KeyRegister<BatchState>(this.#stores.view(home, level), partition, CODEC).highest();
  }

  async #isInShared(partition: string): Promise<boolean> {
    if (this.#shared.isEmpty) return false;
    if (this.#shared.mayBeUsed) await this.#shared.announceClosing();
    return await this.#isIn(BALLOTS_PARTITION, partition);
  }

  #isIn(home: string, partition: string): Promise<boolean> {
    return this.#stores.view(home).get(partition).then(Boolean, isUnreadable);
  }

  async #takeOverIn(home: string, partition: string): Promise<SerialBallot> {
    const store = this.#stores.view(home);
    const version = { counter: 0, origin: this.#parts.incarnation };
    let isLost = false;
    const first: RegisterStore['first'] = (prefix) =>
      store.first(prefix).catch(async (thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
        const lost = (await this.#stores.lostKeys(home)).filter((key) => key.startsWith(prefix));
        const intact = await store.first(prefix, lost);
        isLost = lost.some((key) => intact === undefined || key < (readFrame(intact).key ?? ''));
        return isLost ? undefined : intact;
      });
    const firstUnretired: RegisterStore['first'] = async (prefix) => {
      version.counter = store.counter;
      if (home === BALLOTS_PARTITION) return await first(prefix);
      // @mutation takeover-without-promises
      const promised = await collectPromises(this.#parts, home, version);
      const frame = promised === undefined ? await first(prefix) : promised.frame;
      if (frame === undefined) return frame;
      store.counter = Math.max(store.counter, frameCounter(frame));
      // The register may be trimmed up to an empty state, which must not void this ballot.
      if (
        frameCounter(frame) >= version.counter &&
        decodeBatchState(readFrame(frame).value).runs.length === 0
      )
        throw replaced();
      // A removal trims the state that hid undecided ones, and a replaced owner's proposal can still arrive above it.
      const retired = {
        counter: (promised ?? (await this.#stores.bounds(home))).trimmedTo,
        origin: ORIGIN_HIGHEST,
      };
      // @mutation retired-proposal-adopted
      return (readFrame(frame).key ?? '') < stateKeyOf(partition, retired) ? frame : undefined;
    };
    const register = new KeyRegister<BatchState>({ ...store, first: firstUnretired }, partition, CODEC);
    const ballot = await register.takeOver();
    const deleteStatesAfter = (key: string) => this.#stores.deleteAll(home, `${partition}/`, key);
    return { ...ballot, version, store, isLost, deleteStatesAfter };
  }
}

/** Returns true for the error of a read that has met a record without an intact copy, among others. Rethrows the rest. */
function isUnreadable(thrown: unknown): true {
  if (toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
  return true;
}
