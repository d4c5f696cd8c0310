/**
 * Where backups and archives are kept: a directory, or a prefix in an S3 bucket. Names use `/`. A store is opened for
 * one operation, whose signal aborts its calls.
 */

export interface ObjectStore extends Disposable {
  /** The directory or S3 URL, for use in messages. */
  readonly location: string;
  /** The URL of an S3-compatible service. Empty or missing for S3 itself, and for a directory. */
  readonly endpoint?: string;
  /** Writes an object atomically. It is durable once the call resolves. `signal` replaces that of the store. */
  put(name: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void>;
  /** Reads an object, or resolves to undefined if it does not exist. Rejects with TOO_LARGE above OBJECT_BYTES_MAX. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** The names of the objects below a folder such as `chunks/`, or of all objects, with their sizes. */
  list(folder: string): Promise<Map<string, number>>;
  /** The first bytes of an object that has at least as many. Resolves to undefined if there is no such object. */
  getStart(name: string, bytes: number): Promise<Uint8Array | undefined>;
  /** Deletes an object, durably once the call resolves. A missing object is not an error. */
  delete(name: string): Promise<void>;
  /** Deletes what unfinished puts left in a folder before the object `olderThan` was written. */
  deletePartial?(folder: string, olderThan: string): Promise<void>;
}

export const OBJECT_BYTES_MAX = 256 * 1024 * 1024;
