/**
 * The steps of one ballot of a serial partition's register (docs/internals/conditions.md). A ballot begins with a
 * takeover. After any rejection, it must not be used again.
 *
 *   takeover   start a ballot --> read the highest state --> propose --> confirm --> publish --> read the head
 *   batch      evaluate --> propose --> confirm --> publish
 *   import     propose --> confirm --> publish
 *
 * Invariant: a record reaches a replica of the partition only after its batch is decided, and a batch is proposed only
 * after all earlier ones are published.
 */
import {
  encodeItems,
  frameCounter,
  frameTimeMs,
  type Loaded,
  MendlogError,
  NOTHING_LOADED,
  type PackedGroup,
} from '@mendlog/core';
import {
  BatchEvaluation,
  type BatchState,
  decodeBatchState,
  emptyBatch,
  encodeBatchState,
  headAfter,
  type KeyState,
  keysToRead,
  type SerialOutcome,
  type SerialRequest,
  type StoredKey,
} from '@mendlog/core/extensions';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { type Ballot, KeyRegister } from '../../quorum/key-register.js';
import type { LastRecords } from '../../replica/extension-host.js';
import type { OwnerPorts } from './owner-ports.js';
import { UsedKeys } from './used-keys.js';

export interface EvaluatedBatch {
  readonly state: BatchState;
  /** The outcome of each request, which holds once the state is committed. */
  readonly outcomes: readonly SerialOutcome[];
}

const CODEC = {
  encode: (state: BatchState | null) => encodeBatchState(state as BatchState),
  decode: decodeBatchState,
};

export class OwnedBallot {
  readonly #ports: OwnerPorts;
  readonly #partition: string;
  readonly #ballot: Ballot<BatchState>;
  #head = 0;
  /** Set once the head is known. */
  #usedKeys!: UsedKeys;
  /** Whether this ballot's state holds records. */
  #holdsRecords = false;
  /** Whether all of the partition's records come from imports. */
  #isImported: true | undefined;
  /** Whether states of lower ballots may remain. */
  #followsOthers: boolean;

  private constructor(ports: OwnerPorts, partition: string, ballot: Ballot<BatchState>) {
    this.#ports = ports;
    this.#partition = partition;
    this.#ballot = ballot;
    this.#followsOthers = ballot.found !== null;
  }

  /** Ends all earlier ballots, and completes the last batch that one of them may have decided. */
  static async takeOver(ports: OwnerPorts, partition: string): Promise<OwnedBallot> {
    const ballot = await new KeyRegister<BatchState>(ports.registers, partition, CODEC).takeOver();
    const owned = new OwnedBallot(ports, partition, ballot);
    // @mutation takeover-drops-batch
    // @mutation takeover-restamps
    const found = ballot.found ?? emptyBatch(0);
    // Even an empty state is proposed, because it hides the undecided states of lower ballots.
    // @mutation takeover-skips-deciding
    await owned.#decide(found);
    await owned.#publishFound(found);
    owned.#head = Math.max(headAfter(found), await ports.readHead(partition));
    owned.#usedKeys = new UsedKeys(ports, { counter: owned.#head + 1, origin: ports.origin });
    return owned;
  }

  /** The highest counter. All records up to it are published. */
  get head(): number {
    return this.#head;
  }

  /** Whether `cleanUp()` has anything to remove. */
  get needsCleanUp(): boolean {
    return this.#holdsRecords || this.#followsOthers;
  }

  /** Rejects if a later ballot has started. */
  confirm(): Promise<void> {
    return this.#ballot.confirm();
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
      ports.readKeys(partition, [...keys.values()]),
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
    const state = await this.#usedKeys.carry(batch, requests);
    // @mutation publish-while-deciding
    await this.#decide(state);
    // @mutation answer-before-publish
    await Promise.all([this.#publishRecords(state), this.#usedKeys.publish(state)]);
    this.#head = headAfter(state);
  }

  /**
   * Decides and publishes a batch of imported records. Once the partition has had a write, it resolves to an error
   * instead, because the records could take that write's counters, or change a key behind its condition.
   */
  async load(batch: BatchState): Promise<Loaded | MendlogError> {
    if (batch.runs.length === 0 && batch.head <= this.#head) return NOTHING_LOADED;
    if (this.#head > 0 && !this.#isImported)
      return new MendlogError(
        'PARTITION_EXISTS',
        `the serial partition ${this.#partition} has had a write, so it takes no more imported or restored records: choose a new name with --into (into)`,
      );
    const state = { ...batch, head: Math.max(batch.head, this.#head) };
    await this.#decide(state);
    const [records] = state.runs;
    const loaded = records === undefined ? NOTHING_LOADED : await this.#ports.publishImported(records);
    this.#head = headAfter(state);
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
    await this.#decide({ ...emptyBatch(this.#head), isImported: this.#isImported });
    // @mutation cleanup-deletes-own-state
    await this.#ports.deleteStatesAfter(this.#partition, this.#ballot.key);
    this.#followsOthers = false;
  }

  async #decide(state: BatchState): Promise<void> {
    this.#holdsRecords = state.runs.length > 0;
    this.#isImported = state.isImported;
    // @mutation batch-not-confirmed
    // @mutation confirm-before-propose
    await this.#ballot.set(state);
  }

  async #publishFound(found: BatchState): Promise<void> {
    const first: PackedGroup | undefined = found.runs[0];
    if (first === undefined) return;
    try {
      await (found.isImported ? this.#ports.publishImported(first) : this.#publishRecords(found));
    } catch (thrown) {
      // Trims and fences never pass the published head. So if one has reached the batch, it was published before.
      if (found.isImported || (await this.#ports.readWatermark(this.#partition)) < frameCounter(first.bytes))
        throw thrown;
    }
    // @mutation takeover-drops-keys
    await Promise.all(found.keys.map(([name, state]) => this.#ports.putUsedKey(name, state)));
    await this.#ports.notePublished(this.#partition, frameTimeMs(first.bytes));
  }

  #publishRecords({ runs }: BatchState): Promise<unknown> {
    return Promise.all(runs.map((run) => this.#ports.publish(run, 'QUORUM')));
  }
}

/** The head that the register's highest state records, without a takeover. All records up to it are published. */
export async function recordedHead({ registers }: OwnerPorts, partition: string): Promise<number> {
  return (await new KeyRegister<BatchState>(registers, partition, CODEC).highest())?.head ?? 0;
}
