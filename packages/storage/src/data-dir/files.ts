/** Locks and durable writes, also for commands that keep a directory of their own. */

export { flushNames, flushToDisk, writeDurably } from './durable-file.ts';
export { tryLockFile } from './file-lock.ts';
export { dataDirError, makeDataDir } from './make-data-dir.ts';
export { makePrivateFolder, PRIVATE_FILE } from './private-files.ts';
