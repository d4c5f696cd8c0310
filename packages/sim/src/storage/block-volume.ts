/**
 * The files and the database of a block store on a simulated drive. The store's size thresholds are tiny, and chosen by
 * the seed.
 */

import { MendlogError } from '@mendlog/core';
import type { MemoryStoreOptions } from '@mendlog/engine/memory-store';
import {
  BlockStore,
  type BlockStoreOptions,
  compressBlocks,
  type DecodedCommand,
  type EngineSettings,
  ShrinkingDatabase,
} from '@mendlog/storage/engine';
import type { SimProcess } from '../world/process.ts';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { SimDatabase } from './sim-database.ts';
import { type DriveCondition, driveAccess } from './sim-drive.ts';
import { SimFiles } from './sim-files.ts';

interface OpenOptions extends Pick<BlockStoreOptions, 'onLoss' | 'hasPeers'> {
  readonly process: SimProcess;
  readonly condition: DriveCondition;
  /** Receives the ShrinkingDatabase that wraps the store's database. If omitted, the database never shrinks. */
  readonly onDatabase?: (database: ShrinkingDatabase) => void;
  readonly store: MemoryStoreOptions;
  /** Called once for each command that takes effect, however often it is replayed. */
  readonly onCommand: (command: DecodedCommand) => void;
}

export class BlockVolume {
  readonly files: SimFiles;
  readonly database: SimDatabase;
  readonly settings: EngineSettings;
  readonly compresses: boolean;
  readonly #world: World;
  #reported = { sequence: 0, index: 0 };

  constructor(world: World, source?: BlockVolume, compresses = source?.compresses) {
    this.#world = world;
    this.files = new SimFiles(source?.files);
    this.database = new SimDatabase(source?.database);
    this.settings = source?.settings ?? tinySettings(world.randomOf('store settings'));
    this.compresses = compresses ?? world.randomOf('store settings').chance(0.5);
    if (source !== undefined) this.#reported = source.#reported;
  }

  open({ process, condition, store, onCommand, onDatabase, onLoss, hasPeers }: OpenOptions): BlockStore {
    const world = this.#world;
    const access = driveAccess(world, process, condition);
    const onFailure = (cause: unknown): void => {
      world.trace.note(process.host, `background work has failed: ${cause}`);
      if (!(cause instanceof MendlogError) || cause.code === 'INTERNAL')
        world.violated('I8', `${(cause as Error).stack}`);
    };
    const file = this.database.port(access, this.files);
    const shrinking =
      onDatabase && new ShrinkingDatabase(file, { runtime: process, settings: this.settings, onFailure });
    if (shrinking !== undefined) onDatabase?.(shrinking);
    return new BlockStore({
      runtime: process,
      files: this.files.port(access),
      database: shrinking ?? file,
      settings: this.settings,
      kernel: store.kernel,
      tagKeyOf: store.tagKeyOf,
      // About three in four compressed blocks use the columnar format.
      compress: this.compresses
        ? async (blocks) => blocks.flatMap((frames) => compressBlocks([frames], frames.bytes.length % 4 > 0))
        : undefined,
      storeId: () => store.storeId,
      hasPeers,
      onLoss,
      onRepair: () => world.count('table repaired'),
      onFailure,
      onCommand: (command, sequence, index) => {
        if ((sequence - this.#reported.sequence || index - this.#reported.index) <= 0) return;
        this.#reported = { sequence, index };
        if (command.shipped?.some(Boolean)) world.count('blocks shipped');
        onCommand(command);
      },
    });
  }

  /**
   * Simulates the death of the store's process. Its unflushed writes stay in the page cache unless the power is cut.
   */
  crash(isPowerCut: boolean): void {
    this.database.crash(this.#world);
    this.files.takenBytes = 0;
    if (isPowerCut) this.files.cutPower(this.#world);
  }
}

function tinySettings(random: Random): EngineSettings {
  return {
    pageBytes: 128,
    checkpointBytes: random.of([2048, 4096, 16_384]),
    checkpointRows: random.of([12, 60, 1000]),
    checkpointMs: random.of([500, 2000]),
    blockBytes: random.of([200, 500]),
    compressedBlockBytes: 1000,
    inlineBytes: random.of([1, 100, 200]),
    smallBytes: random.of([1, 100, 200]),
    stepRows: random.of([1, 3]),
    shrinkStepBytes: 400,
    bucketRunsMax: random.of([2, 512]),
    cacheBytes: random.of([2000, 20_000, 2 ** 20]),
    loadedPartitionsMax: 1,
    queueBytesMax: 2 ** 24,
    plentyBytes: 2 ** 20,
  };
}
