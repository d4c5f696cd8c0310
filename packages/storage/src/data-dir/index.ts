/** The small files of a data directory. Importing them does not load LMDB. */

export { loadTrustedTime, saveTrustedTime } from './clock-file.js';
export { lockDataDir } from './data-dir-lock.js';
export { checkSecret, peekMeta, readMeta, STORE_FORMAT, type StoreMeta, writeMeta } from './meta-file.js';
export { SideFile, type SideFileOptions } from './side-file.js';
export { type OpenedSecret, openSecret } from './stored-secret.js';
export { loadTokens, peekTokens, type StoredTokens, saveTokens } from './tokens-file.js';
