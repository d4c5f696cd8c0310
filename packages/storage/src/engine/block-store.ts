/**
 * A store of immutable blocks. docs/internals/storage.md describes it.
 *
 *   command --> journal --flush--> memtable and rows in memory --checkpoint--> segment files, one database commit
 *                                  (acknowledged)
 */

import {
  APPEND_NAMESPACE,
  type ApplyResult,
  ArrivalListeners,
  type Arrived,
  type BlockShipping,
  type CheckScope,
  checkCounterJump,
  type DiscardRecords,
  type HintBatch,
  type IntegrityStep,
  MendlogError,
  type PackedGroup,
  type PartitionHandover,
  packItems,
  type RecordSource,
  type Store,
  type StoredHintBatch,
  type StoreIntegrity,
  type StoreUsage,
  TAG_BYTES,
  unpackAppendClaims,
  type WipeProgress,
  WriteHooks,
} from '@mendlog/core';
import type { CatalogSlot } from '@mendlog/core/cluster';
import type { Job, VoteNote } from '@mendlog/core/repair';
import { versionOf } from './blocks/block.ts';
import { checkFrames, type Frames } from './blocks/frames.ts';
import { segmentName } from './blocks/segment-files.ts';
import { higherKey } from './indexes/append-index.ts';
import { corruptPositions } from './indexes/find-records.ts';
import type { Partition } from './indexes/partition.ts';
import type { StoreState } from './indexes/store-state.ts';
import {
  type ApplyCommand,
  type Command,
  type CommandGroup,
  checkNames,
  type DocumentKind,
  NO_CHANGE,
} from './journal/commands.ts';
import { markCutOff } from './maintenance/check-segment-files.ts';
import { indexFinding, scrubSteps, suspectSteps } from './maintenance/scrub.ts';
import { wipeStore } from './maintenance/wipe.ts';
import {
  damagedBlocksOf,
  damageToRemember,
  firstCorruptVersions,
  MissingFiles,
} from './reads/damage-reads.ts';
import { RootFingerprints } from './reads/fingerprints.ts';
import { recordKeyOf } from './reads/key-reads.ts';
import { placeholdersOf } from './reads/placeholders.ts';
import { readShipment, SHIPMENT_FORMAT, unpackShipment } from './reads/ship-blocks.ts';
import { StoreReads, VOTE_NOTE } from './reads/store-reads.ts';
import { approximateTimeMs, skipKeyless, skipOlder } from './reads/usage-reads.ts';
import { RunningEngine } from './running-engine.ts';
import type { BlockStoreOptions } from './store-options.ts';
import type { Applied } from './writes/apply-records.ts';
import type { Outcome } from './writes/execute.ts';
import { purgeStepEnd } from './writes/purges.ts';

const NO_CLAIMS = new Uint8Array(0);
/**
 * The minimum interval between reloads of the state after a failure. A reload reads every row, so it must not run
 * continuously on a disk that keeps failing.
 */
const RELOAD_MS = 5000;

export class BlockStore extends StoreReads implements Store {
  readonly storesErasers = true;
  readonly supports = { handover: true, integrity: true, listKeys: true };
  readonly hooks = new WriteHooks();
  readonly #options: BlockStoreOptions;
  readonly #listeners = new ArrivalListeners();
  readonly #fingerprints = new RootFingerprints(() => this.lastState.partitions);
  readonly #missingFiles = new MissingFiles();
  /** Purge watermarks that are being adopted, by partition. */
  readonly #adopting = new Map<string, number>();
  readonly #closing = new AbortController();
  #engine: RunningEngine;
  #wiping: Promise<void> | undefined;
  #reloading: Promise<void> | undefined;
  #reloadedMs = Number.NEGATIVE_INFINITY;
  #closed: Promise<void> | undefined;

  /**
   * Opens the store and replays its journal. Throws LOG_DAMAGED if corruption makes it impossible to tell what the
   * store held.
   */
  constructor(options: BlockStoreOptions) {
    super();
    this.#options = options;
    this.#engine = this.#start();
  }

  get storeId(): string {
    return this.#options.storeId();
  }

  protected get lastState(): StoreState {
    return this.#engine.state;
  }

  protected get state(): StoreState {
    this.#closing.signal.throwIfAborted();
    if (this.#engine.failure !== undefined) throw this.#engine.failure;
    return this.#engine.state;
  }

  readonly changeTracking = {
    fingerprints: this.#fingerprints,
    takeChanged: (): string[] => {
      const names = [...this.lastState.changedNames];
      this.lastState.changedNames.clear();
      return names;
    },
  };

  readonly handover: PartitionHandover = {
    discard: (partition) => this.run({ kind: 'discard', partition }),
    forgetKeys: (partition, upTo) => this.run({ kind: 'forgetKeys', partition, upTo }),
    highestTrimmedKey: (name) => {
      const { highest = '', forgottenTo = '' } = this.state.partitions.get(name)?.row.trimmedKeys ?? {};
      const key = higherKey(highest, forgottenTo);
      return key === '' ? undefined : recordKeyOf(APPEND_NAMESPACE, key);
    },
  };

  readonly usage: StoreUsage = {
    approximateTimeMs: (name, counter) => {
      const partition = this.state.partitions.get(name);
      return partition && approximateTimeMs(partition, counter);
    },
    skipOlder: (name, from, beforeMs) => {
      const partition = this.state.partitions.get(name);
      return partition === undefined ? from : skipOlder(partition, from, beforeMs);
    },
    skipKeyless: (name, counters) => {
      const partition = this.state.partitions.get(name);
      return partition === undefined ? counters.from : skipKeyless(partition, counters);
    },
    extents: (name) => this.lastState.partitions.get(name)?.extents() ?? [],
    checkpoint: () => this.compress(),
  };

  get shipping(): BlockShipping | undefined {
    const { compress, settings } = this.#options;
    return (
      compress && {
        format: SHIPMENT_FORMAT,
        read: (name, counters) => {
          const partition = this.state.partitions.get(name);
          return partition && readShipment(partition, counters, settings);
        },
        unpack: unpackShipment,
      }
    );
  }

  readonly integrity: Required<StoreIntegrity> = {
    checkSteps: (scope) => this.checkSteps(scope),
    damaged: () => firstCorruptVersions(this.lastState),
    damagedBlocks: () => damagedBlocksOf(this.lastState),
    missingFiles: (blocks) => this.#missingFiles.of(this.lastState, this.#options.files, blocks),
    suspectPartitions: () =>
      Array.from(new Set(this.lastState.storage.suspects.values()), ({ row }) => row.name),
    checkSuspects: () => this.#whileUsable(suspectSteps(this.state)),
    isIndexCorrupt: () => this.isIndexCorrupt,
    rememberDamaged: () => this.putDocuments('corrupt', [['all', damageToRemember(this.lastState)]]),
    placeholders: (name, versions) => {
      const partition = this.state.partitions.get(name);
      return partition === undefined ? [] : placeholdersOf(partition, versions);
    },
    applyPlaceholders: async (partition, placeholders, source) => {
      const group = packItems(
        partition,
        placeholders.map(({ frame }) => frame),
      );
      if (placeholders.some(({ tag }) => tag.length !== TAG_BYTES))
        throw new MendlogError('MALFORMED', `the hash of a placeholder must have ${TAG_BYTES} bytes`);
      await this.#apply([group], {
        hints: [],
        source,
        tags: Buffer.concat(placeholders.map(({ tag }) => tag)),
      });
    },
  };

  apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source: RecordSource = 'write',
  ): Promise<ApplyResult> {
    const apply = () => this.hooks.timed(this.#apply(groups, { hints, source }));
    return source === 'write' ? apply() : this.hooks.repairing(groups, source, apply);
  }

  async trim(partition: string, counter: number, retried: Uint8Array = NO_CLAIMS): Promise<void> {
    checkCounterJump(this.head(partition), counter);
    unpackAppendClaims(retried);
    await this.hooks.timed(this.run({ kind: 'trim', partition, counter, retried }));
  }

  async fence(partition: string, counter: number, purgedTo: number): Promise<boolean> {
    checkCounterJump(this.head(partition), counter);
    return (await this.hooks.timed(this.#submit({ kind: 'fence', partition, counter, purgedTo }))) === true;
  }

  async purge(name: string, counter: number): Promise<void> {
    checkCounterJump(this.head(name), counter);
    for (let reached = -1; reached < counter;) {
      const partition = this.state.partitions.get(name);
      reached =
        partition === undefined ? counter : purgeStepEnd(partition, counter, this.#options.settings.stepRows);
      await this.run({ kind: 'purge', partition: name, counter: reached });
    }
  }

  async adoptPurge(
    partition: string,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void> {
    this.#closing.signal.throwIfAborted();
    if (counter <= this.purgedTo(partition)) return;
    if (this.#adopting.has(partition))
      throw new MendlogError('OVERLOADED', `${partition} is already adopting a purge watermark`);
    this.#adopting.set(partition, counter);
    try {
      // Waits for the writes that were queued before.
      await this.run(NO_CHANGE);
      await reconcile((versions) =>
        this.run({ kind: 'remove', partition, versions: versions.map(versionOf) }),
      );
      await this.run({ kind: 'fence', partition, counter });
      await this.purge(partition, counter);
    } finally {
      this.#adopting.delete(partition);
    }
  }

  async cleaned(): Promise<void> {
    while (
      !this.#closing.signal.aborted &&
      (this.#reloading !== undefined || this.lastState.uncleaned.size > 0)
    )
      await (this.#reloading ?? this.#engine.cleaner.run());
  }

  /** Resolves when everything written so far is in blocks. */
  async checkpoint(): Promise<void> {
    await this.#engine.checkpointer.runFresh();
  }

  /** Removes all deleted values from the files: see Store.wipe(). Concurrent calls run one after another. */
  wipe(onProgress: (progress: WipeProgress) => void = () => {}): Promise<void> {
    const wiping = Promise.resolve(this.#wiping).then(() => {
      const [engine, { runtime, files }] = [this.#engine, this.#options];
      const { state, journal, checkpointer } = engine;
      const commit = (): Promise<void> => this.run(NO_CHANGE);
      const report = (progress: WipeProgress): void => {
        this.#closing.signal.throwIfAborted();
        if (engine.failure !== undefined) throw engine.failure;
        onProgress(progress);
      };
      return wipeStore({ runtime, files, state, journal, checkpointer, report, commit });
    });
    this.#wiping = wiping.catch(() => {});
    return wiping;
  }

  /**
   * Like `checkpoint`, but also compresses the small blocks that would otherwise stay in the database until more
   * accumulate.
   */
  async compress(): Promise<void> {
    await this.checkpoint();
    this.state.storage.emptyDatabase();
    await this.checkpoint();
  }

  /** Whether a corrupt row was found, and the store has not reloaded its state yet. */
  get isIndexCorrupt(): boolean {
    return this.#engine.failure !== undefined;
  }

  /** Stores records from another store format. With `tags` (record hashes), they are placeholders for lost records. */
  async restoreRecords(
    groups: readonly PackedGroup[],
    fields: Pick<ApplyCommand, 'positions' | 'tags'>,
  ): Promise<void> {
    await this.#apply(groups, { hints: [], source: 'repair', ...fields });
  }

  /** Writes metadata documents of one kind. A value of null deletes the document. */
  putDocuments(of: DocumentKind, entries: readonly (readonly [string, unknown])[]): Promise<void> {
    return this.run({ kind: 'documents', of, entries });
  }

  /** Resolves when the command is flushed and executed. */
  async run(command: Command, groups?: readonly Frames[]): Promise<void> {
    await this.#submit(command, groups);
  }

  onArrival(listener: (arrived: Arrived) => void): () => void {
    return this.#listeners.add(listener);
  }

  putHint(hint: StoredHintBatch): Promise<void> {
    return this.run({ kind: 'putHint', hint });
  }

  deleteHints(hints: readonly StoredHintBatch[]): Promise<void> {
    return this.run({
      kind: 'deleteHints',
      hints: hints.map(({ target, sequence }) => ({ target, sequence })),
    });
  }

  putJob(job: Job): Promise<void> {
    return this.putDocuments('jobs', [[job.id, job]]);
  }

  deleteJobs(ids: readonly string[]): Promise<void> {
    return this.putDocuments(
      'jobs',
      ids.map((id) => [id, null]),
    );
  }

  putVoteNote(note: VoteNote): Promise<void> {
    return this.putDocuments('votes', [[VOTE_NOTE, note]]);
  }

  putCatalogEntries(entries: readonly CatalogSlot[]): Promise<void> {
    return this.hooks.timed(
      this.putDocuments(
        'catalog',
        entries.map((entry) => [entry.partition, entry]),
      ),
    );
  }

  deleteCatalogEntries(partitions: readonly string[]): Promise<void> {
    return this.putDocuments(
      'catalog',
      partitions.map((partition) => [partition, null]),
    );
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#closing.abort(new MendlogError('CLOSED', 'the store is closed'));
    await this.#reloading;
    this.#keepDamage();
    await this.#engine.stop();
    this.#options.files.close();
    await this.#options.database.close();
    await this.#wiping;
  }

  /** Records which blocks are damaged, so that the final checkpoint saves the list for the next start. */
  #keepDamage(): void {
    const { damaged, documents } = this.lastState;
    try {
      if (damaged.size > 0) documents.corrupt.set('all', damageToRemember(this.lastState));
    } catch (cause) {
      this.#options.onFailure?.(cause);
    }
  }

  async #apply(
    all: readonly PackedGroup[],
    fields: Omit<ApplyCommand, 'kind' | 'groups' | 'repairs'>,
  ): Promise<ApplyResult> {
    this.hooks.admit();
    const packed = all.filter(({ ends }) => ends.length > 0);
    let to = 0;
    const groups = packed.map((group): CommandGroup => {
      const [{ partition, ends }, highest] = [group, checkFrames(group)];
      // Records from another replica were checked when first written, however far behind this one is.
      if (fields.source === 'write') checkCounterJump(this.head(partition), highest);
      to += ends.length;
      return [partition, to, this.#adopting.get(partition) ?? 0];
    });
    const { partitions, damaged } = this.state;
    const repairs =
      damaged.size === 0
        ? []
        : packed.flatMap((group) => corruptPositions(partitions.get(group.partition), group));
    return ((await this.#submit({ kind: 'apply', groups, repairs, ...fields }, packed)) as Applied).result;
  }

  #submit(command: Command, groups?: readonly Frames[]): Promise<Outcome> {
    this.#closing.signal.throwIfAborted();
    checkNames(command);
    return this.#engine.queue.submit(
      'partition' in command ? { ...command, atMs: this.#options.runtime.wallMs() } : command,
      groups,
    );
  }

  /** Verifies everything on disk in small steps. See StoreIntegrity.checkSteps(). */
  *checkSteps(scope: CheckScope = {}): Generator<IntegrityStep> {
    const sizes = this.#options.files.list();
    markCutOff(this.state, ({ number }) => sizes.get(segmentName(number)) ?? 0);
    yield* this.#whileUsable(scrubSteps(this.state, scope));
  }

  /**
   * Yields the steps of a check. If the store has to reload meanwhile, ends with a finding, so that the check does not
   * count as clean.
   */
  *#whileUsable(steps: Iterable<IntegrityStep>): Generator<IntegrityStep> {
    const engine = this.#engine;
    for (const step of steps) {
      yield step;
      this.#closing.signal.throwIfAborted();
      if (step.findings[0]?.kind === 'index') return;
      if (engine.failure !== undefined) return yield indexFinding(engine.failure.message);
    }
  }

  #start(previous?: StoreState): RunningEngine {
    return new RunningEngine(
      this.#options,
      {
        onApplied: ({ partitions }) => this.#announce(partitions),
        onBroken: (cause) => {
          this.#options.onFailure?.(cause);
          this.#reloading = this.#reload();
        },
      },
      previous,
    );
  }

  #announce(partitions: readonly Partition[]): void {
    this.#fingerprints.committed(partitions);
    if (partitions.length > 0 && !this.#listeners.isEmpty)
      this.#listeners.tell({
        partitions: new Set(partitions.map(({ row }) => row.name)),
        end: this.arrivalEnd(),
      });
  }

  /** Recovers from a corrupt row as a restart would. Calls fail meanwhile. */
  async #reload(): Promise<void> {
    const { runtime, onFailure } = this.#options;
    const { signal } = this.#closing;
    await this.#engine.stop();
    while (this.#engine.failure !== undefined) {
      await runtime.pause(Math.max(0, this.#reloadedMs + RELOAD_MS - runtime.now()), signal);
      if (signal.aborted) return;
      try {
        this.#engine = this.#start(this.lastState);
      } catch (cause) {
        onFailure?.(cause);
      }
      this.#reloadedMs = runtime.now();
    }
    this.#reloading = undefined;
    this.#announce([...this.lastState.partitions.values()]);
  }
}
