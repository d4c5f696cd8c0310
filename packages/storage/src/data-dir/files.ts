/** Locks and durable writes, also for commands that keep a directory of their own. */

export { flushNames, flushToDisk, writeDurably } from './durable-file.js';
export { tryLockFile } from './file-lock.js';
export { dataDirError, makeDataDir } from './make-data-dir.js';
export { makePrivateFolder, PRIVATE_FILE } from './private-files.js';
