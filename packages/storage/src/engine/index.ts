/** The engine without its files and LMDB, for the simulator and for benchmarks. */

export { BlockStore } from './block-store.js';
export { compressBlocks } from './encoding/compress-blocks.js';
export { findBlocks } from './encoding/find-blocks.js';
export type { DecodedCommand } from './journal/commands.js';
export { ShrinkingDatabase } from './maintenance/shrinking-database.js';
export type { DatabaseFile, RowChange, StoredRow } from './ports/database.js';
export type { Files } from './ports/files.js';
export type { EngineSettings } from './settings/checkpoint-and-block-sizes.js';
export type { BlockStoreOptions } from './store-options.js';
