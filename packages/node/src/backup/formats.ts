/**
 * The helpers that backups, exports and imports of a running cluster share with those of a single node. Not a public
 * API.
 */
export { flushToDisk } from '@mendlog/storage/files';
export { type Chunks, decodedInput } from '../common/decoded-input.js';
export { NOTHING_LOADED, sumOfLoads } from '../protocol/loaded.js';
export { endLine, headerLine, recordLine } from './export-format.js';
export { type ImportOptions, type ImportResult, type ImportTarget, importLines } from './import-lines.js';
export { SourceErasures } from './source-erasures.js';
