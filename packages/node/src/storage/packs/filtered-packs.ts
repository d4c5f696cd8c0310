/** Tests a query's tokens against blocks, within one turn of the event loop. It reads each filter shard once. */
import { mayMatch, type RequiredTokens } from '@mendlog/core';
import type { PackDirectory, PlacedBlock } from './pack-directory.js';
import type { PackTable } from './pack-table.js';
import { mayHaveToken, shardOf } from './token-filters.js';

export class FilteredPacks {
  /** The blocks that were passed to test(). */
  readonly tested = new Map<PackDirectory, Set<PlacedBlock>>();
  readonly #table: PackTable;
  readonly #tokens: RequiredTokens;
  readonly #directories = new Map<number, PackDirectory | undefined>();
  /** By pack, with null for a corrupt shard. */
  readonly #shards = new Map<number, (Buffer | null | undefined)[]>();

  constructor(table: PackTable, tokens: RequiredTokens) {
    this.#table = table;
    this.#tokens = tokens;
  }

  directory(pack: number): PackDirectory | undefined {
    if (!this.#directories.has(pack)) this.#directories.set(pack, this.#table.directory(pack));
    return this.#directories.get(pack);
  }

  /** False if no record of the block can match. */
  test(directory: PackDirectory, block: PlacedBlock): boolean {
    this.tested.set(directory, (this.tested.get(directory) ?? new Set()).add(block));
    return this.#mayMatch(directory, block);
  }

  /** Whether these packs are unchanged, and no record of these blocks can match. */
  excludeAll(blocksByPack: ReadonlyMap<PackDirectory, ReadonlySet<PlacedBlock>>): boolean {
    for (const [directory, blocks] of blocksByPack) {
      if (this.directory(directory.pack) !== directory) return false;
      for (const block of blocks) if (this.#mayMatch(directory, block)) return false;
    }
    return true;
  }

  /** A missing or corrupt filter excludes nothing. */
  #mayMatch(directory: PackDirectory, block: PlacedBlock): boolean {
    if (block.sliceBytes === 0) return true;
    return mayMatch(this.#tokens, (hash) => {
      const shard = this.#shard(directory, shardOf(hash, directory.shards));
      return shard === null || mayHaveToken(shard, block, hash);
    });
  }

  #shard(directory: PackDirectory, number: number): Buffer | null {
    let shards = this.#shards.get(directory.pack);
    if (shards === undefined) {
      shards = [];
      this.#shards.set(directory.pack, shards);
    }
    if (shards[number] === undefined) shards[number] = this.#table.shard(directory, number) ?? null;
    return shards[number];
  }
}
