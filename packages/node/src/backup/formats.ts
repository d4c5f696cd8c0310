/** The export format, for code that exports from and imports into a running cluster. Not a public API. */
export type { Chunks } from './decode-export.js';
export { endLine, headerLine, recordLine } from './export-format.js';
export { type ImportOptions, type ImportResult, type ImportTarget, importLines } from './import-lines.js';
