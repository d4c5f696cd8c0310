/**
 * A test rig: one block store on a simulated drive, and a MemoryStore (the mirror) with the contents that it must have.
 */

import {
  type ApplyResult,
  type ArrivalCursor,
  codeOf,
  decodeFrame,
  formatVersion,
  frameVersion,
  itemsOf,
  type TailRecord,
} from '@mendlog/core';
import type { BlockStore, ShrinkingDatabase } from '@mendlog/storage/engine';
import { Disk } from '../cluster/disk.ts';
import { SimProcess } from '../world/process.ts';
import type { World } from '../world/world.ts';
import { BlockVolume } from './block-volume.ts';
import { differenceOfStores, textOf } from './compare-stores.ts';
import { groupsOf, mirrorCommand } from './mirror-command.ts';
import type { DriveCondition } from './sim-drive.ts';
import { StoreCalls } from './store-calls.ts';

const NOTHING_WRITTEN: readonly unknown[] = ['DISK_FULL', 'DISK_FAILED', 'CLOSED', 'OVERLOADED'];

export class StoreRig {
  readonly world: World;
  readonly volume: BlockVolume;
  readonly mirror: Disk;
  readonly calls: StoreCalls;
  readonly condition = {
    slowMsMax: 0,
    isFull: false,
    failureRate: 0,
    fails: undefined as DriveCondition['fails'],
  };
  /** What is damaged and not yet healed. */
  damage: 'block' | 'row' | 'journal' | undefined;
  readonly mayFillUp: boolean;
  hasReportedLoss = false;
  mayHaveMoved = false;
  #database: ShrinkingDatabase | undefined;
  #running: { readonly store: BlockStore; readonly process: SimProcess } | undefined;
  /** The writes that have not been acknowledged, by their contents. */
  readonly #writes = new Map<string, { isRefused: boolean; result?: ApplyResult | undefined }>();
  /**
   * The cursor of a tail that continues across all faults. `#tailed` holds each record that it has seen, with its
   * arrival position.
   */
  #cursor: ArrivalCursor | undefined;
  readonly #tailed = new Set<string>();

  constructor(world: World, hasCollisions: boolean) {
    this.world = world;
    this.mayFillUp = world.randomOf('store').chance(0.6);
    this.volume = new BlockVolume(world);
    this.mirror = new Disk(world);
    this.calls = new StoreCalls(world.randomOf('store'), this.mirror.flushed, hasCollisions);
  }

  /** The running store, opened first if necessary. An open that the failing drive interrupts is retried. */
  get store(): BlockStore {
    while (this.#running === undefined) {
      const process = new SimProcess(this.world, 'store');
      try {
        this.#running = { process, store: this.#open(process) };
      } catch (cause) {
        const { failureRate, fails } = this.condition;
        if ((failureRate === 0 && fails === undefined) || codeOf(cause) !== 'DISK_FAILED') throw cause;
        process.exit();
        this.world.count('start interrupted');
      }
    }
    return this.#running.store;
  }

  crash(isPowerCut = this.world.randomOf('store').chance(0.6)): void {
    this.note(isPowerCut ? 'power cut' : 'crash');
    this.#running?.process.exit();
    this.#running = undefined;
    this.volume.crash(isPowerCut);
  }

  async shrink(): Promise<void> {
    if (this.#running !== undefined) await this.#database?.shrink();
  }

  note(event: string): void {
    this.world.count(event);
    this.world.trace.note('fault', event);
  }

  /** Makes a random write, and compares its result with the mirror's. Resolves to whether it was acknowledged. */
  async write(): Promise<boolean> {
    const { groups, hints, source } = this.calls.write();
    const name = textOf([groups, source]);
    if (this.#writes.has(name)) return false;
    const write: { isRefused: boolean; result?: ApplyResult } = { isRefused: false };
    this.#writes.set(name, write);
    try {
      const result = await this.store.apply(groups, hints, source);
      this.#writes.delete(name);
      this.world.count('write ok');
      const [actual, expected] = [result, write.result].map(
        (one) =>
          one && [one.added, ...[...one.trimmed, ...one.fenced, ...one.purged].map(textOf).sort()].join(),
      );
      if (actual !== expected)
        this.world.violated('I22', `a write resulted in ${actual} instead of ${expected}`);
      return true;
    } catch (cause) {
      this.failed(cause);
      write.isRefused = NOTHING_WRITTEN.includes(codeOf(cause));
      if (write.isRefused && write.result !== undefined)
        this.world.violated('I22', 'a stored write was refused');
      return false;
    }
  }

  failed(cause: unknown): void {
    const code = codeOf(cause);
    this.world.count(`call failed: ${code}`);
    if (
      !NOTHING_WRITTEN.includes(code) &&
      code !== 'WRITE_TIMEOUT' &&
      !(code === 'LOG_DAMAGED' && this.damage === 'row')
    )
      this.world.violated('I22', `a call has failed: ${(cause as Error).stack}`);
  }

  check(): void {
    const { store } = this;
    try {
      const comparison = { mayBeCorrupt: this.damage === 'block', keys: this.calls.someKeys() };
      const difference = differenceOfStores(store, this.mirror.flushed, comparison) ?? this.#checkTail(store);
      if (difference !== undefined) this.world.violated('I22', difference);
      this.world.count('store compared');
    } catch (cause) {
      if (this.damage !== 'row') throw cause;
      this.failed(cause);
    }
  }

  /**
   * Advances the tail, and checks that it has seen every record at its current arrival position, so that it has skipped
   * none and its cursors stay valid. Returns the problem, if any.
   */
  #checkTail(store: BlockStore): string | undefined {
    if (this.damage === 'block') return undefined;
    const placeOf = ({ partition, frame, arrival, ordinal }: TailRecord): string =>
      `${partition}/${formatVersion(frameVersion(frame))} at ${arrival}.${ordinal}`;
    for (let atEnd = false; !atEnd;) {
      const after = this.#cursor && { after: { ...this.#cursor, storeId: store.storeId } };
      const page = store.tail({
        ...after,
        recordsMax: this.world.randomOf('store').of([3, 40]),
        bytesMax: 2000,
      });
      for (const place of page.records.map(placeOf)) {
        if (this.#tailed.has(place)) return `a tail repeats ${place}`;
        this.#tailed.add(place);
      }
      this.#cursor = page.cursor;
      atEnd = page.atEnd;
    }
    const all = store.tail({ recordsMax: 2 ** 20, bytesMax: 2 ** 30 }).records.map(placeOf);
    const expected = this.mirror.flushed.partitions().reduce((sum, { records }) => sum + records, 0);
    if (all.length !== expected) return `a tail has ${all.length} of ${expected} records`;
    // If a journal replay finds a record corrupt, it stores a duplicate that was ignored the first time. The record
    // then has a new arrival position, so after block damage positions are not compared.
    const nameOf = (place: string): string =>
      this.mayHaveMoved ? place.slice(0, place.indexOf(' ')) : place;
    const tailed = new Set([...this.#tailed].map(nameOf));
    const missed = all.find((place) => !tailed.has(nameOf(place)));
    return missed && `a tail has missed ${missed}`;
  }

  #open(process: SimProcess): BlockStore {
    const { world, mirror, condition } = this;
    return this.volume.open({
      process,
      condition,
      store: mirror.storeOptions,
      hasPeers: this.damage === 'journal',
      onDatabase: (database) => {
        this.#database = database;
      },
      onLoss: (what) => {
        this.hasReportedLoss = true;
        if (this.damage !== 'journal') world.violated('I22', what);
      },
      onCommand: (decoded) => {
        const { command } = decoded;
        if (world.trace.isOn)
          world.trace.note(
            'store',
            textOf([
              command,
              groupsOf(decoded).map((group) =>
                [...itemsOf(group)].map((frame) => ({ ...decodeFrame(frame), value: undefined })),
              ),
            ]),
          );
        const result = mirrorCommand(mirror, decoded);
        const write =
          command.kind === 'apply'
            ? this.#writes.get(textOf([groupsOf(decoded), command.source]))
            : undefined;
        if (write?.isRefused) world.violated('I22', 'a refused write was stored');
        if (write !== undefined) write.result = result;
      },
    });
  }
}
