/** The engine without its files and LMDB, for the simulator and for benchmarks. */

export { BlockStore } from './block-store.ts';
export { compressBlocks } from './blocks/compress-blocks.ts';
export { findBlocks } from './blocks/find-blocks.ts';
export type { DecodedCommand } from './journal/commands.ts';
export { ShrinkingDatabase } from './maintenance/shrinking-database.ts';
export type { EngineSettings } from './ports/checkpoint-and-block-sizes.ts';
export type { DatabaseFile, RowChange, StoredRow } from './ports/database.ts';
export type { Files } from './ports/files.ts';
export type { BlockStoreOptions } from './store-options.ts';
