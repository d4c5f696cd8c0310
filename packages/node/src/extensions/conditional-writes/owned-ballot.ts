/**
 * The steps of one ballot of a serial partition's register (docs/internals/conditions.md). A ballot begins with a
 * takeover. After any rejection, it must not be used again.
 *
 *   takeover   start a ballot --> collect promises --> read the head --> decide --> publish
 *   batch      evaluate --> decide, which usually publishes too (proposer.ts)
 *   import     decide --> publish
 *
 * Invariant: a record reaches a replica of the partition only after its batch is decided, and a batch is proposed only
 * after all earlier ones are published.
 */
import {
  encodeItems,
  equalBytes,
  frameCounter,
  frameTimeMs,
  itemsOf,
  type Loaded,
  MendlogError,
  NOTHING_LOADED,
  type PackedGroup,
  toMendlogError,
  type Version,
} from '@mendlog/core';
import { CLOCKS_APART_MS } from '@mendlog/core/cluster';
import {
  BatchEvaluation,
  type BatchState,
  emptyBatch,
  hasHad,
  headAfter,
  IMPORTED_ORIGIN,
  isAheadOf,
  type KeyState,
  keysToRead,
  originsAbove,
  resumedState,
  type SerialOutcome,
  type SerialRequest,
  type StoredKey,
} from '@mendlog/core/extensions';
import { asBuffer } from '@mendlog/transport/as-buffer';
import type { LastRecords } from '../../replica/extension-host.ts';
import { KeyHomes } from './key-homes.ts';
import { OwnedKeys } from './owned-keys.ts';
import type { OwnerPorts } from './owner-ports.ts';
import type { Decided } from './proposer.ts';
import { mayHaveHole } from './restored-holes.ts';
import type { SerialBallot } from './serial-registers.ts';
import { UsedKeys } from './used-keys.ts';

export interface EvaluatedBatch {
  readonly state: BatchState;
  /** The outcome of each request, which holds once the state is committed. */
  readonly outcomes: readonly SerialOutcome[];
}

/** The codes of a proposal that no replica has stored. */
const REFUSALS = ['DISK_FULL', 'DISK_FAILED', 'UNAVAILABLE', 'OVERLOADED'];

export class OwnedBallot {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  readonly #ballot: SerialBallot;
  readonly #keys: OwnedKeys;
  readonly #keyHomes: KeyHomes;
  readonly #usedKeys: UsedKeys;
  #head: number;
  /** The state that was last proposed. */
  #state: BatchState;
  /** Whether states of lower ballots may remain. */
  #followsOthers: boolean;
  #isRetired = false;
  #isRefused = false;

  private constructor(ports: OwnerPorts, partition: string, ballot: SerialBallot, state: BatchState) {
    this.#ports = ports;
    this.#partition = partition;
    this.#ballot = ballot;
    this.#state = state;
    this.#head = headAfter(state);
    this.#followsOthers = ballot.found !== null || ballot.isLost;
    this.#keys = new OwnedKeys(ports, partition, this.#head);
    this.#keyHomes = new KeyHomes(ports, partition, this);
    this.#usedKeys = new UsedKeys(this.#keyHomes, { counter: this.#head + 1, origin: ports.origin });
  }

  /** Ends all earlier ballots, and completes the last batch that one of them may have decided. */
  static async takeOver(ports: OwnerPorts, partition: string): Promise<OwnedBallot> {
    const ballot = await ports.registers.takeOver(partition);
    // @mutation takeover-drops-batch
    // @mutation takeover-restamps
    const proposed = ballot.found ?? emptyBatch(0);
    // A lost batch may be on any replica, and its counters must not be used again.
    let storedHead = await ports.readHead(partition, ballot.isLost ? 'ALL' : undefined);
    // @mutation restored-proposal-published
    const isVoid = await isReplacedInLog(ports, partition, { proposed, storedHead });
    const found = isVoid ? { ...proposed, runs: [], keys: [] } : proposed;
    if (isAheadOf(found, storedHead))
      storedHead = Math.max(storedHead, Math.min(found.head, await ports.readWatermark(partition)));
    const state = {
      ...resumedState(found, storedHead),
      ...((ballot.isMoved || ballot.isLost) && keysAreShared(ports)),
    };
    const owned = new OwnedBallot(ports, partition, ballot, state);
    // Even an empty state is proposed, because it hides the undecided states of lower ballots.
    // @mutation takeover-skips-deciding
    await owned.#decide(state);
    if (ballot.isLost) ports.reportLoss('corrupt register', partition, { fromId: storedHead + 1 });
    const isAhead = isAheadOf(found, storedHead);
    if (isAhead) ports.reportLoss('outdated files', partition, { fromId: storedHead + 1 });
    await owned.#publishFound(state);
    await owned.#checkRestore(!isAhead && storedHead <= headAfter(found));
    return owned;
  }

  get sharedKeysUntilMs(): number | undefined {
    return this.#state.sharedKeysUntilMs;
  }

  /** Whether the next request needs a new ballot. */
  get isOver(): boolean {
    const isRestored = this.#ports.restores().at(-1)?.fromMs !== this.#state.checkedRestoreMs;
    return this.#isRetired || isRestored;
  }

  /** Whether the partition has had this version, even if its record is gone. Undefined if that is not known. */
  hasHad(version: Version): boolean | undefined {
    return hasHad(this.#state.origins, this.#head, version);
  }

  /** The highest counter. All records up to it are published. */
  get head(): number {
    return this.#head;
  }

  /** Whether the ballot has ended with a proposal that no replica stored, and that therefore never takes effect. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** Whether `cleanUp()` has anything to remove. */
  get needsCleanUp(): boolean {
    return !this.#isRetired && (this.#state.runs.length > 0 || this.#followsOthers);
  }

  /** Rejects if a later ballot has started. */
  confirm(): Promise<void> {
    return this.#ballot.confirm();
  }

  /** Lets trims and purges go up to the head. */
  allowRemoval(): void {
    this.#keys.allowRemovalTo(this.#head);
  }

  /** Reads what the requests depend on, and judges them. It writes nothing. */
  async evaluate(
    requests: readonly SerialRequest[],
    spendJump: (jump: number) => boolean,
  ): Promise<EvaluatedBatch> {
    const [ports, partition] = [this.#ports, this.#partition];
    const keys = keysToRead(requests);
    const usedKeys = new Map<string, StoredKey | MendlogError>();
    const [states] = await Promise.all([
      this.#keys.read([...keys.values()]),
      ...requests
        .flatMap(({ once }) => once ?? [])
        .map(async (once) => {
          const used = await this.#usedKeys.read(once);
          if (used !== undefined) usedKeys.set(once.name, used);
        }),
    ]);
    const evaluation = new BatchEvaluation({
      head: this.#head,
      origin: ports.origin,
      timeMs: ports.stampMs(),
      acks: ports.majorityOf(partition),
      records: new Map(Array.from(keys.keys(), (id, i) => [id, states[i] as KeyState])),
      usedKeys,
      spendJump,
      toBase64: (bytes) => asBuffer(bytes).toString('base64'),
    });
    const outcomes = requests.map((request) => evaluation.judge(request));
    return { outcomes, state: evaluation.finish() };
  }

  /** Decides and publishes a batch. If it rejects, the batch's records may still appear, at a later takeover. */
  async commit(batch: BatchState, requests: readonly SerialRequest[]): Promise<void> {
    if (batch.runs.length === 0) {
      // @mutation answer-without-check
      await this.#ballot.confirm();
      return;
    }
    const state = {
      ...this.#state,
      ...(await this.#usedKeys.carry(batch, requests)),
      isImported: undefined,
      origins: originsAbove(this.#state.origins, this.#head, this.#ports.origin),
    };
    // @mutation publish-while-deciding
    const { isPublished, isStoredHere } = await this.#decide(state, { publishes: true });
    // @mutation answer-before-publish
    await Promise.all([isPublished || this.#publishRecords(state), this.#usedKeys.publish(state)]);
    this.#head = headAfter(state);
    this.#keys.published(this.#head, isStoredHere);
  }

  /**
   * Decides and publishes a batch of imported records. Once the partition has had a write, it resolves to an error
   * instead, because the records could take that write's counters, or change a key behind its condition.
   */
  async load(batch: BatchState): Promise<Loaded | MendlogError> {
    if (batch.runs.length === 0 && batch.head <= this.#head) return NOTHING_LOADED;
    if (this.#head > 0 && !this.#state.isImported)
      return new MendlogError(
        'PARTITION_EXISTS',
        `the serial partition ${this.#partition} has had a write, so it takes no more imported or restored records: choose a new name with --into (into)`,
      );
    const origins = originsAbove([], 0, IMPORTED_ORIGIN);
    const state = {
      ...this.#state,
      ...batch,
      head: Math.max(batch.head, this.#head),
      origins,
      ...keysAreShared(this.#ports),
    };
    await this.#decide(state);
    const [records] = state.runs;
    const loaded = records === undefined ? NOTHING_LOADED : await this.#ports.publishImported(records);
    this.#head = headAfter(state);
    this.#keys.published(this.#head);
    return loaded;
  }

  /** Reads the records above a counter, if they fit in one page. No write takes effect meanwhile. */
  async readAfter(counter: number): Promise<LastRecords> {
    const head = this.#head;
    const frames = await this.#ports.readPage(this.#partition, { from: counter + 1, to: head });
    await this.#ballot.confirm();
    return { head, packed: frames && encodeItems(this.#partition, frames) };
  }

  /** Removes all values from the register. The highest state stays, because it hides the undecided ones. */
  async cleanUp(): Promise<void> {
    await this.#usedKeys.flush();
    await this.#decide({ ...this.#state, head: this.#head, runs: [], keys: [] });
    // @mutation cleanup-deletes-own-state
    await this.#ballot.deleteStatesAfter(this.#ballot.key);
    this.#followsOthers = false;
  }

  /** Ends the ballot. Resolves to a counter up to which the register can be trimmed: later ballots write above it. */
  async retire(): Promise<number> {
    this.#isRetired = true;
    await this.#usedKeys.flush();
    await this.#decide({ ...this.#state, head: this.#head, runs: [], keys: [] });
    return this.#ballot.store.counter;
  }

  async #decide(state: BatchState, { publishes = false } = {}): Promise<Decided> {
    // The partitions that nobody writes are trimmed without a ballot.
    if (!publishes) this.#keys.allowRemovalTo(state.head);
    this.#state = { ...state, removableTo: publishes ? this.#keys.removableTo : undefined };
    try {
      return await this.#ports.proposer.decide(this.#partition, this.#ballot, this.#state, { publishes });
    } catch (thrown) {
      this.#isRefused = REFUSALS.includes(toMendlogError(thrown).code);
      throw thrown;
    }
  }

  /** Reports a loss if a restore of all nodes may have left a hole. The next state records that this was checked. */
  async #checkRestore(isLastBatchWhole: boolean): Promise<void> {
    const [ports, partition, { checkedRestoreMs, isImported }] = [this.#ports, this.#partition, this.#state];
    const restores = ports.restores();
    const unchecked = restores.filter(({ fromMs }) => fromMs > (checkedRestoreMs ?? 0));
    // The backups and the records have their times from different clocks.
    const completeToMs =
      Math.min(...unchecked.flatMap((restore) => restore.completeToMs ?? [])) - CLOCKS_APART_MS;
    const toMs = restores.at(-1)?.fromMs;
    if (
      toMs !== undefined &&
      Number.isFinite(completeToMs) &&
      !isImported &&
      ports.majorityOf(partition) > 1
    ) {
      // @mutation hole-not-reported
      if (await mayHaveHole(ports, { partition, head: this.#head, isLastBatchWhole, completeToMs }))
        ports.reportLoss('restored backups', partition, { toMs });
    }
    this.#state = { ...this.#state, checkedRestoreMs: toMs };
  }

  async #publishFound(found: BatchState): Promise<void> {
    const first: PackedGroup | undefined = found.runs[0];
    if (first !== undefined) {
      try {
        await (found.isImported ? this.#ports.publishImported(first) : this.#publishRecords(found));
      } catch (thrown) {
        // A watermark reaches only a batch that was published, or that a drop has removed.
        if (
          found.isImported ||
          (await this.#ports.readWatermark(this.#partition)) < frameCounter(first.bytes)
        )
          throw thrown;
      }
      await this.#ports.notePublished(this.#partition, frameTimeMs(first.bytes));
    }
    // @mutation takeover-drops-keys
    await Promise.all(found.keys.map(([name, state]) => this.#keyHomes.put(name, state)));
  }

  #publishRecords({ runs }: BatchState): Promise<unknown> {
    return Promise.all(runs.map((run) => this.#ports.publish(run, 'QUORUM')));
  }
}

/**
 * Whether the log has another record in the place of a proposal. After a restore of all nodes, one backup may have the
 * batch that replaced it, although none has that batch's ballot.
 */
async function isReplacedInLog(
  ports: OwnerPorts,
  partition: string,
  { proposed, storedHead }: { readonly proposed: BatchState; readonly storedHead: number },
): Promise<boolean> {
  const { head, runs, isImported, checkedRestoreMs } = proposed;
  const isRestored = ports.restores().at(-1)?.fromMs !== checkedRestoreMs;
  if (!isRestored || isImported || storedHead <= head || storedHead > headAfter(proposed)) return false;
  const [last] = (await ports.readPage(partition, { from: storedHead, to: storedHead })) ?? [];
  return (
    last !== undefined && !runs.some((run) => [...itemsOf(run)].some((frame) => equalBytes(frame, last)))
  );
}

function keysAreShared(ports: OwnerPorts): Pick<BatchState, 'sharedKeysUntilMs'> {
  return { sharedKeysUntilMs: Math.ceil(ports.stampMs()) + ports.usedKeysMs() };
}
