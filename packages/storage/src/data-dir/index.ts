/** The small files of a data directory. Importing them does not load LMDB. */

export { loadTrustedTime, saveTrustedTime } from './clock-file.ts';
export { lockDataDir } from './data-dir-lock.ts';
export { checkSecret, peekMeta, readMeta, STORE_FORMAT, type StoreMeta, writeMeta } from './meta-file.ts';
export { SideFile, type SideFileOptions } from './side-file.ts';
export { type OpenedSecret, openSecret } from './stored-secret.ts';
export { loadTokens, peekTokens, type StoredTokens, saveTokens } from './tokens-file.ts';
